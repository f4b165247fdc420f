# What checkov finds in the app as it is by default, and we mean. Anything else it finds is mended, not listed here.
skip-check:
  - CKV_AWS_260 # port 80 open to everyone, for the rule from the masters' security group to the routers: see load-balancer.yaml
  # Public addresses are the default, because a NAT gateway costs many times as much; the firewall opens SSH to
  # admin_cidrs and the shop to shop_cidrs, and nothing else.
  - CKV_AWS_88 # an instance has a public address
  # Flow logs and detailed monitoring are charged for by what they record: off until the user asks for them.
  - CKV2_AWS_11 # flow logs of the VPC
  - CKV_AWS_126 # detailed monitoring of an instance
