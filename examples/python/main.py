from cdktf import App, TerraformStack
from cdktf_cdktf_provider_aws.provider import AwsProvider
from cdktf_mesos import MesosCluster, Network, SockShop

app = App()
stack = TerraformStack(app, "payments")
AwsProvider(stack, "Aws", region="eu-west-1")

cluster = MesosCluster(
    stack,
    "Mesos",
    cluster_name="payments",
    network=Network(stack, "Network", network_name="payments"),
    key_name="my-key-pair",
    ssh={"private_key_file": "~/.ssh/id_ed25519"},
    admin_cidrs=["203.0.113.7/32"],
    router={"cidrs": ["0.0.0.0/0"]},
)
SockShop(stack, "SockShop", cluster=cluster, services={"payment": {"memory_mib": 128}})
app.synth()
