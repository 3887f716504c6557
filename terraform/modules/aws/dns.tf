resource "aws_route53_zone" "cluster" {
  name = var.domain

  dynamic "vpc" {
    for_each = concat([for region, n in local.networks : { region = region, vpc_id = n.vpc_id }], var.client_vpcs)
    content {
      vpc_id     = vpc.value.vpc_id
      vpc_region = vpc.value.region
    }
  }
}

resource "aws_route53_record" "server" {
  for_each = local.servers

  zone_id = aws_route53_zone.cluster.zone_id
  name    = each.value.host
  type    = "A"
  ttl     = 60
  records = [aws_network_interface.server[each.key].private_ip]
}

resource "aws_route53_record" "region" {
  for_each = var.regions

  zone_id = aws_route53_zone.cluster.zone_id
  name    = "${each.key}.${var.domain}"
  type    = "A"

  alias {
    name                   = aws_lb.region[each.key].dns_name
    zone_id                = aws_lb.region[each.key].zone_id
    evaluate_target_health = false
  }
}

resource "aws_route53_record" "global" {
  for_each = var.regions

  zone_id        = aws_route53_zone.cluster.zone_id
  name           = var.domain
  type           = "A"
  set_identifier = each.key

  latency_routing_policy {
    region = each.key
  }

  alias {
    name                   = aws_lb.region[each.key].dns_name
    zone_id                = aws_lb.region[each.key].zone_id
    evaluate_target_health = true
  }
}
