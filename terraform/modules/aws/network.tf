locals {
  new_networks = { for name, r in var.regions : name => r if r.network == null }

  networks = {
    for name, r in var.regions : name => r.network != null ? r.network : {
      vpc_id          = aws_vpc.region[name].id
      subnet_ids      = [for zone in r.zones : aws_subnet.private["${name}${zone}"].id]
      route_table_ids = [aws_route_table.private[name].id]
    }
  }

  new_subnets = merge([
    for name, r in local.new_networks : {
      for i, zone in r.zones : "${name}${zone}" => { region = name, cidr = cidrsubnet(r.cidr, 3, i) }
    }
  ]...)
}

resource "aws_vpc" "region" {
  for_each = local.new_networks

  region               = each.key
  cidr_block           = each.value.cidr
  enable_dns_hostnames = true
  tags                 = { Name = var.name }
}

resource "aws_subnet" "private" {
  for_each = local.new_subnets

  region            = each.value.region
  vpc_id            = aws_vpc.region[each.value.region].id
  availability_zone = each.key
  cidr_block        = each.value.cidr
  tags              = { Name = "${var.name}-${each.key}" }
}

resource "aws_route_table" "private" {
  for_each = local.new_networks

  region = each.key
  vpc_id = aws_vpc.region[each.key].id
  tags   = { Name = "${var.name}-private" }
}

resource "aws_route_table_association" "private" {
  for_each = local.new_subnets

  region         = each.value.region
  subnet_id      = aws_subnet.private[each.key].id
  route_table_id = aws_route_table.private[each.value.region].id
}
