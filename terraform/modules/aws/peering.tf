locals {
  peerings = merge([
    for i, a in keys(var.regions) : {
      for j, b in keys(var.regions) : "${a}/${b}" => { requester = a, accepter = b } if i < j && var.peering
    }
  ]...)

  peering_routes = merge(flatten([
    for key, p in local.peerings : [
      for from, to in { (p.requester) = p.accepter, (p.accepter) = p.requester } : {
        for table in range(var.regions[from].network == null ? 1 : length(var.regions[from].network.route_table_ids)) :
        "${from}/${to}/${table}" => { peering = key, from = from, to = to, table = table }
      }
    ]
  ])...)
}

resource "aws_vpc_peering_connection" "mesh" {
  for_each = local.peerings

  region      = each.value.requester
  vpc_id      = local.networks[each.value.requester].vpc_id
  peer_region = each.value.accepter
  peer_vpc_id = local.networks[each.value.accepter].vpc_id
}

resource "aws_vpc_peering_connection_accepter" "mesh" {
  for_each = local.peerings

  region                    = each.value.accepter
  vpc_peering_connection_id = aws_vpc_peering_connection.mesh[each.key].id
  auto_accept               = true
}

resource "aws_route" "peer" {
  for_each = local.peering_routes

  region                    = each.value.from
  route_table_id            = local.networks[each.value.from].route_table_ids[each.value.table]
  destination_cidr_block    = var.regions[each.value.to].cidr
  vpc_peering_connection_id = aws_vpc_peering_connection_accepter.mesh[each.value.peering].id
}
