locals {
  client_ports = { bolt = 7687, https = 7473 }
  client_cidrs = distinct(concat([for r in var.regions : r.cidr], var.client_cidrs))
}

# On the load balancers and the servers. The regions' own ranges cover health checks too.
resource "aws_security_group" "clients" {
  for_each = var.regions

  region      = each.key
  name_prefix = "${var.name}-clients-"
  description = "Bolt and HTTPS from client networks"
  vpc_id      = local.networks[each.key].vpc_id

  dynamic "ingress" {
    for_each = local.client_ports
    content {
      protocol    = "tcp"
      from_port   = ingress.value
      to_port     = ingress.value
      cidr_blocks = local.client_cidrs
    }
  }

  egress {
    protocol    = "-1"
    from_port   = 0
    to_port     = 0
    cidr_blocks = ["0.0.0.0/0"]
  }
}

resource "aws_security_group" "cluster" {
  for_each = var.regions

  region      = each.key
  name_prefix = "${var.name}-cluster-"
  description = "QUIC between servers"
  vpc_id      = local.networks[each.key].vpc_id
}

# A rule cannot name a security group of another region, so each server is admitted by its address.
resource "aws_vpc_security_group_ingress_rule" "cluster" {
  for_each = {
    for pair in setproduct(keys(var.regions), keys(local.servers)) : join("/", pair) => { region = pair[0], server = pair[1] }
  }

  region            = each.value.region
  security_group_id = aws_security_group.cluster[each.value.region].id
  description       = each.value.server
  ip_protocol       = "udp"
  from_port         = 6000
  to_port           = 6000
  cidr_ipv4         = "${aws_network_interface.server[each.value.server].private_ip}/32"
}

resource "aws_vpc_security_group_ingress_rule" "metrics" {
  for_each = {
    for pair in setproduct(keys(var.regions), distinct(var.metrics_cidrs)) : join("/", pair) => { region = pair[0], cidr = pair[1] }
  }

  region            = each.value.region
  security_group_id = aws_security_group.cluster[each.value.region].id
  description       = "Prometheus"
  ip_protocol       = "tcp"
  from_port         = 2004
  to_port           = 2004
  cidr_ipv4         = each.value.cidr
}
