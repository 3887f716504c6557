locals {
  listeners = merge([
    for region in keys(var.regions) : {
      for protocol, port in local.client_ports : "${region}/${protocol}" => { region = region, protocol = protocol, port = port }
    }
  ]...)

  targets = merge([
    for name, s in local.servers : {
      for protocol in keys(local.client_ports) :
      "${name}/${protocol}" => { server = name, region = s.region, listener = "${s.region}/${protocol}" }
    } if s.endpoint
  ]...)
}

resource "aws_lb" "region" {
  for_each = var.regions

  region                           = each.key
  name                             = var.name
  load_balancer_type               = "network"
  internal                         = true
  subnets                          = local.networks[each.key].subnet_ids
  security_groups                  = [aws_security_group.clients[each.key].id]
  enable_cross_zone_load_balancing = true
}

resource "aws_lb_target_group" "region" {
  for_each = local.listeners

  region      = each.value.region
  name        = "${var.name}-${each.value.protocol}"
  vpc_id      = local.networks[each.value.region].vpc_id
  target_type = "ip"
  protocol    = "TCP"
  port        = each.value.port

  # Failed logins lock out an address, which must be the client's and not the load balancer's.
  preserve_client_ip = true

  # An open HTTP transaction lives on one server.
  stickiness {
    type    = "source_ip"
    enabled = each.value.protocol == "https"
  }

  # A server that fails the probe still serves, and closes its connections itself between two transactions.
  target_health_state {
    enable_unhealthy_connection_termination = false
  }

  # When all of a region's servers fail it, the global record skips the region and the balancer uses them all.
  health_check {
    protocol            = "HTTPS"
    port                = local.client_ports.https
    path                = "/ready?quorum=true"
    interval            = 5
    timeout             = 3
    healthy_threshold   = 2
    unhealthy_threshold = 2
  }
}

resource "aws_lb_target_group_attachment" "server" {
  for_each = local.targets

  region           = each.value.region
  target_group_arn = aws_lb_target_group.region[each.value.listener].arn
  target_id        = aws_network_interface.server[each.value.server].private_ip
  port             = local.listeners[each.value.listener].port
}

# TLS passes through to the servers.
resource "aws_lb_listener" "region" {
  for_each = local.listeners

  region            = each.value.region
  load_balancer_arn = aws_lb.region[each.value.region].arn
  protocol          = "TCP"
  port              = each.value.port

  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.region[each.key].arn
  }
}
