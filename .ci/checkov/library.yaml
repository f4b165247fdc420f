# Accepted findings in clusters that the app does not declare: with private subnets and a network load balancer, in an existing
# network, and on existing hosts.
skip-check:
  - CKV_AWS_126 # detailed monitoring of an instance is charged for: see public.yaml
  - CKV_AWS_150 # deletion protection of the balancer: see load-balancer.yaml
  - CKV_AWS_260 # port 80 open to everyone, for rules from a security group: see load-balancer.yaml
  # A network load balancer only passes TCP on. It writes access logs only for listeners with TLS, and the routers redirect to HTTPS.
  - CKV_AWS_91 # access logs of the balancer
  - CKV2_AWS_20 # the balancer redirects HTTP to HTTPS
