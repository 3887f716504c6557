mock_provider "aws" {
  mock_resource "aws_lb" {
    defaults = { arn = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:loadbalancer/net/test/1" }
  }
  mock_resource "aws_lb_target_group" {
    defaults = { arn = "arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/test/1" }
  }
  mock_resource "aws_network_interface" {
    defaults = { private_ip = "10.1.0.10" }
  }
}

variables {
  domain  = "graph.test"
  survive = "region"
  regions = {
    eu-west-1 = { cidr = "10.1.0.0/20", analytics = 1, analytics_size = "large" }
    us-east-1 = { cidr = "10.2.0.0/20", nat = "regional", disk_iops = 6000 }
    ap-south-1 = {
      cidr    = "10.3.0.0/16"
      zones   = ["a", "b"]
      network = { vpc_id = "vpc-1", subnet_ids = ["subnet-a", "subnet-b"], route_table_ids = ["rtb-a", "rtb-b"] }
    }
  }
}

run "new_and_existing_networks" {
  assert {
    condition     = length(aws_eip.egress) == 1 && length(aws_vpc_endpoint.s3) == 2 && aws_ebs_volume.data["us-east-1-primary-1"].iops == 6000
    error_message = "nat and disk_iops must have their effect."
  }
  assert {
    condition     = length(aws_vpc.region) == 2 && aws_network_interface.server["ap-south-1-primary-1"].subnet_id == "subnet-a"
    error_message = "An existing VPC must be used as it is."
  }
  assert {
    condition     = length(aws_vpc_peering_connection.mesh) == 3 && length(aws_route.peer) == 8
    error_message = "Every route table needs a route to both other regions."
  }
  assert {
    condition = alltrue(flatten([
      [for lb in aws_lb.region : lb.internal],
      [for group in aws_security_group.clients : [for rule in group.ingress : !contains(rule.cidr_blocks, "0.0.0.0/0")]],
      [for rule in aws_vpc_security_group_ingress_rule.cluster : endswith(rule.cidr_ipv4, "/32")],
    ]))
    error_message = "Nothing may be open to the internet, and UDP only to servers."
  }
  assert {
    condition     = alltrue([for volume in aws_ebs_volume.data : volume.encrypted && volume.final_snapshot])
    error_message = "Data volumes must be encrypted and leave a snapshot."
  }
  assert {
    condition     = !anytrue([for script in module.machines.boot_scripts : issensitive(script)])
    error_message = "No secret may reach user data."
  }
  assert {
    condition = (
      aws_instance.server["eu-west-1-analytics-1"].instance_type == "r6i.8xlarge" &&
      length(aws_lb_target_group_attachment.server) == 6
    )
    error_message = "Analytics servers have their own size and stay out of the load balancers."
  }
}

run "monitoring" {
  command = plan
  variables {
    metrics_cidrs = ["10.9.0.0/24"]
    otlp_endpoint = "http://collector.test:4318"
  }
  assert {
    condition     = [for rule in aws_vpc_security_group_ingress_rule.metrics : rule.cidr_ipv4] == ["10.9.0.0/24", "10.9.0.0/24", "10.9.0.0/24"]
    error_message = "Only the scraper's network may reach the metrics port."
  }
  assert {
    condition     = length(output.prometheus_targets) == 4 && alltrue([for t in output.prometheus_targets : endswith(t.targets[0], ".graph.test:2004")])
    error_message = "Every server must be a target."
  }
  assert {
    condition = alltrue([
      for script in values(module.machines.update_scripts) : alltrue([
        strcontains(base64decode(regex("graticule.conf:([^ ']+)", script)[0]), "server.metrics.prometheus.endpoint=0.0.0.0:2004"),
        strcontains(base64decode(regex("[' ]environment:([^ ']+)", script)[0]), "OTEL_EXPORTER_OTLP_ENDPOINT='http://collector.test:4318'"),
      ])
    ])
    error_message = "The servers must open the port and export their traces."
  }
}

run "archives" {
  variables {
    archive_locations = ["s3://dr/site-a"]
    standby_sources   = ["s3://dr/site-b", "s3://other"]
    backup_identity   = "AGE-SECRET-KEY-1CANARY"
  }
  assert {
    condition = [
      for s in jsondecode(aws_iam_role_policy.archives[0].policy).Statement :
      "${join(",", s.Action)} ${replace(join(",", s.Resource), "/arn:[^:]*:s3:::/", "")}"
      ] == [
      "s3:ListBucket dr,other",
      "s3:GetObject dr/site-a/*,dr/site-b/*,other/*",
      "s3:PutObject,s3:DeleteObject,s3:AbortMultipartUpload dr/site-a/*",
      "s3:PutObject dr/site-b/*/fence,other/*/fence",
    ]
    error_message = "The servers write their own archives, and only the fence of a source."
  }
  assert {
    condition     = endswith(output.archive_uri, "/archives") && strcontains(aws_iam_role_policy.server.policy, "/archives/*")
    error_message = "The servers must be able to write below archive_uri."
  }
  assert {
    condition     = aws_secretsmanager_secret.cluster["backup-identity"].recovery_window_in_days == 0
    error_message = "The name of an optional secret must be free again once the input is removed."
  }
}

run "a_wildcard_is_no_location" {
  command = plan
  variables {
    archive_locations = ["s3://*"]
  }
  expect_failures = [var.archive_locations]
}
