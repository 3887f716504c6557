locals {
  arm            = module.machines.package.architecture == "arm64"
  family         = local.arm ? "r6g" : "r6i"
  instance_types = { small = "${local.family}.large", medium = "${local.family}.2xlarge", large = "${local.family}.8xlarge" }
  sizes = {
    for name, s in local.servers :
    name => coalesce(s.kind == "analytics" ? var.regions[s.region].analytics_size : null, var.regions[s.region].size)
  }
}

data "aws_ssm_parameter" "image" {
  for_each = { for name, r in var.regions : name => r if r.image == null }

  region = each.key
  name   = "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-${local.arm ? "arm64" : "x86_64"}"
}

# The address and the data outlive the instance, so a replaced instance comes back as the same server.
resource "aws_network_interface" "server" {
  for_each = local.servers

  region          = each.value.region
  subnet_id       = local.networks[each.value.region].subnet_ids[each.value.zone_index]
  security_groups = [aws_security_group.clients[each.value.region].id, aws_security_group.cluster[each.value.region].id]
  tags            = { Name = "${var.name}-${each.key}" }
}

resource "aws_ebs_volume" "data" {
  for_each = local.servers

  region            = each.value.region
  availability_zone = each.value.zone
  type              = "gp3"
  size              = var.regions[each.value.region].disk_gb
  iops              = var.regions[each.value.region].disk_iops
  throughput        = var.regions[each.value.region].disk_throughput
  encrypted         = true
  kms_key_id        = var.regions[each.value.region].kms_key
  final_snapshot    = !var.force_destroy
  tags              = { Name = "${var.name}-${each.key}" }

  lifecycle {
    ignore_changes = [kms_key_id] # a change would replace the volume with an empty one
  }
}

resource "aws_instance" "server" {
  for_each = local.servers

  region               = each.value.region
  ami                  = try(data.aws_ssm_parameter.image[each.value.region].insecure_value, var.regions[each.value.region].image)
  instance_type        = lookup(local.instance_types, local.sizes[each.key], local.sizes[each.key])
  iam_instance_profile = aws_iam_instance_profile.server.name
  user_data            = module.machines.boot_scripts[each.key]
  tags                 = { Name = "${var.name}-${each.key}" }

  primary_network_interface {
    network_interface_id = aws_network_interface.server[each.key].id
  }

  root_block_device {
    encrypted   = true
    volume_size = 20
  }

  metadata_options {
    http_tokens = "required"
  }

  # Terraform would stop all instances at once for these. They take effect with -replace, one server at a time.
  lifecycle {
    ignore_changes = [ami, instance_type, user_data]
  }

  # Resolvers cache a missing name, so the records come first.
  depends_on = [aws_route53_record.server, aws_route.egress, aws_route.peer, aws_iam_role_policy.server]
}

resource "aws_volume_attachment" "data" {
  for_each = local.servers

  region                         = each.value.region
  instance_id                    = aws_instance.server[each.key].id
  volume_id                      = aws_ebs_volume.data[each.key].id
  device_name                    = "/dev/sdf"
  stop_instance_before_detaching = true
}
