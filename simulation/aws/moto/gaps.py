"""What moto 5.2.1 lacks, or does differently from EC2.

Each function takes the place of one method of moto, and gets that method as its first argument. Its comment is the reason.
"""

import copy
import json
import threading

from flask import has_request_context, request
from moto.ec2 import utils
from moto.ec2.models import (
    amis,
    elastic_block_store,
    elastic_network_interfaces,
    instances,
    launch_templates,
    nat_gateways,
    security_groups,
    spot_requests,
    subnets,
)
from moto.ec2.exceptions import DependencyViolationError, EC2ClientError
from moto.ec2.responses import instances as instance_calls
from moto.ec2.utils import random_spot_request_id
from moto.iam import access_control
from moto.sqs.models import SQSBackend

# moto has no locks, so a request fails now and then if another one changes what it reads. Terraform sends ten at a time.
lock = threading.Lock()


def instead_of(owner, name):
    """Puts a function in the place of a method."""

    def put(function):
        former = getattr(owner, name)
        setattr(owner, name, lambda *values, **named: function(former, *values, **named))
        return function

    return put


# moto finds Route 53's signatures wrong. Only the key of a request matters here, because it decides whose policies apply.
access_control.IAMRequestBase.check_signature = lambda self: None


# The images from which machines are made. moto has old ones only.
CANONICAL, DEBIAN = ("099720109477", "/dev/sda1"), ("136693071363", "/dev/xvda")
IMAGES = [
    (CANONICAL, "x86_64", "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-20260101"),
    (CANONICAL, "arm64", "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-arm64-server-20260101"),
    (CANONICAL, "x86_64", "ubuntu/images/hvm-ssd-gp3/ubuntu-resolute-26.04-amd64-server-20260101"),
    (DEBIAN, "x86_64", "debian-12-amd64-20260101-1"),
    (DEBIAN, "x86_64", "debian-13-amd64-20260101-1"),
]
amis.AMIS = [
    {
        "ami_id": f"ami-0a1b2c3d4e5f60{number}",
        "name": name,
        "description": name,
        "architecture": architecture,
        "owner_id": owner,
        "public": True,
        "root_device_type": "ebs",
        "root_device_name": device,
        "virtualization_type": "hvm",
        "hypervisor": "xen",
        "creation_date": "2026-01-01T03:01:47.000Z",
    }
    for number, ((owner, device), architecture, name) in enumerate(IMAGES, start=717)
]


# An object that a stack refers to by its id gets that id. The caller names it in a header.
@instead_of(utils, "random_id")
def _(former, prefix="", size=17):
    given = request.headers.get("X-Given-Id", "") if has_request_context() else ""
    return given if given.startswith(f"{prefix}-") else former(prefix, size)


# moto reads each date again for every account and region, and fails at the second time.
@instead_of(amis, "parse_timestamp")
def _(former, date):
    return former(date) if isinstance(date, str) else date


# A protocol without ports, such as ESP, has -1 for both.
@instead_of(security_groups.SecurityGroupRule, "__init__")
def _(former, self, backend, protocol, group, from_port, to_port, *values, **named):
    if protocol and str(protocol) != "-1" and from_port is None:
        from_port = to_port = -1
    former(self, backend, protocol, group, from_port, to_port, *values, **named)


# The description of a rule for a group is beside the group's id.
security_groups.SecurityGroupRule.description = property(
    lambda self: self.ip_range.get("Description") or self.source_group.get("Description")
)


# DescribeNetworkInterfaces can filter by "attachment.status".
@instead_of(elastic_network_interfaces.NetworkInterface, "get_filter_value")
def _(former, self, name, method=None):
    if name == "attachment.status":
        return "attached" if self.attachment_id else "detached"
    return former(self, name, method)


# The interface that a machine is created with ends with it, and has its security groups.
@instead_of(instances.Instance, "prep_nics")
def _(former, self, wanted, *values, **named):
    existing = any("NetworkInterfaceId" in one for one in wanted)
    for one in wanted:
        if "NetworkInterfaceId" not in one:
            one.setdefault("DeleteOnTermination", True)
    former(self, wanted, *values, **named)
    first = self.nics.get(0)
    if first is not None:
        first.delete_on_termination = first.delete_on_termination or not existing
        self.security_groups = self.security_groups or list(first._group_set)


# An interface that outlives its machine is detached from it.
@instead_of(instances.Instance, "terminate")
def _(former, self):
    before = former(self)
    interfaces = dict(self.nics)
    for interface in interfaces.values():
        if not interface.delete_on_termination:
            self.detach_eni(interface)
    # moto still looks at the first interface when it describes the terminated machine
    self.nics = interfaces
    return before


# The root volume in a launch template takes the place of the image's. moto would keep both.
@instead_of(instances.Instance, "add_block_device")
def _(former, self, size, device, *values, **named):
    if device in self.block_device_mapping:
        volume = self.block_device_mapping[device].volume_id
        self.ec2_backend.detach_volume(volume, self.id, device)
        self.ec2_backend.delete_volume(volume)
    former(self, size, device, *values, **named)


# The interface of a NAT gateway ends with it.
@instead_of(nat_gateways.NatGatewayBackend, "delete_nat_gateway")
def _(former, self, gateway):
    deleted = former(self, gateway)
    deleted._eni.delete()
    return deleted


# A spot machine has a spot request. The provider reads instance_market_options from there.
@instead_of(instances.InstanceBackend, "run_instances")
def _(former, self, *values, **named):
    reservation = former(self, *values, **named)
    if named.get("instance_market_options"):
        for machine in reservation.instances:
            request = spot_request(self, machine)
            self.spot_instance_requests[request.id] = request
            machine.spot_instance_request_id = request.id
    return reservation


def spot_request(backend, machine):
    # its constructor would start another machine
    request = object.__new__(spot_requests.SpotInstanceRequest)
    request.__dict__.update(
        ec2_backend=backend,
        id=random_spot_request_id(),
        instance=machine,
        state="active",
        type="one-time",
        price="0.100000",
        instance_interruption_behaviour="terminate",
        _status_code="fulfilled",
        status_message="",
        valid_from=None,
        valid_until=None,
        launch_group=None,
        availability_zone_group=None,
        spot_fleet_id=None,
        user_data=None,
        all_tags={},
        launch_specification=spot_requests.LaunchSpecification(
            kernel_id=None,
            ramdisk_id=None,
            image_id=machine.image_id,
            key_name=machine.key_name,
            instance_type=machine.instance_type,
            placement=None,
            monitored=False,
            subnet_id=machine.subnet_id,
        ),
    )
    return request


# The tags of a launch template are not those of its machines.
@instead_of(launch_templates.LaunchTemplateBackend, "create_launch_template")
def _(former, self, name, description, data, *values, **named):
    if data.get("TagSpecifications"):
        data["TagSpecifications"] = [
            tags for tags in data["TagSpecifications"] if tags.get("ResourceType") != "launch-template"
        ]
    return former(self, name, description, data, *values, **named)


# A volume without a size has that of its image's snapshot.
def check_block_device(mapping):
    volume = mapping.get("Ebs", {})
    if "Ebs" in mapping and not volume.get("VolumeSize") and not volume.get("SnapshotId"):
        volume["VolumeSize"] = 8


instance_calls.InstanceResponse._validate_block_device_mapping = staticmethod(check_block_device)


# A snapshot keeps the size that its volume had. moto would let it grow with the volume.
@instead_of(elastic_block_store.Snapshot, "__init__")
def _(former, self, *values, **named):
    former(self, *values, **named)
    self.volume = copy.copy(self.volume)


# A volume is attached to one machine, which is in its zone.
@instead_of(elastic_block_store.EBSBackend, "attach_volume")
def _(former, self, volume_id, instance_id, *values, **named):
    volume = self.get_volume(volume_id)
    if volume.attachment:
        raise EC2ClientError("VolumeInUse", f"{volume_id} is already attached to an instance")
    if volume.zone and volume.zone.name != self.get_instance(instance_id)._placement.zone:
        raise EC2ClientError(
            "InvalidVolume.ZoneMismatch",
            f"The volume '{volume_id}' is not in the same availability zone as instance '{instance_id}'",
        )
    return former(self, volume_id, instance_id, *values, **named)


# A subnet with interfaces cannot be deleted, which shows a destroy in the wrong order.
@instead_of(subnets.SubnetBackend, "delete_subnet")
def _(former, self, subnet_id):
    if any(interface.subnet_id == subnet_id for interface in self.enis.values()):
        raise DependencyViolationError(f"The subnet '{subnet_id}' has dependencies and cannot be deleted.")
    return former(self, subnet_id)


# DescribeSubnets can filter by the association of an IPv6 range, whose state is a text.
@instead_of(subnets.Subnet, "get_filter_value")
def _(former, self, name, method=None):
    if name == "ipv6-cidr-block-association.association-id":
        return list(self.ipv6_cidr_block_associations)
    return former(self, name, method)


subnets.Subnet.ipv6_cidr_block_association_set = property(
    lambda self: list(self.ipv6_cidr_block_associations.values())
)


# moto adds blanks to a queue's redrive policy, which the provider plans to remove.
@instead_of(SQSBackend, "get_queue_attributes")
def _(former, self, *values, **named):
    attributes = former(self, *values, **named)
    if attributes.get("RedrivePolicy"):
        attributes["RedrivePolicy"] = json.dumps(json.loads(attributes["RedrivePolicy"]), separators=(",", ":"))
    return attributes
