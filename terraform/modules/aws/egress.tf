# Outbound access of new VPCs, for the bucket, the secrets and the trace collector. Queries and replication do not
# depend on it, so one NAT gateway per region is the default.

locals {
  zonal_nat = { for name, r in local.new_networks : name => r if r.nat == "zonal" }
}

# Takes buckets of the same region past the gateway, which charges by the gigabyte.
resource "aws_vpc_endpoint" "s3" {
  for_each = local.new_networks

  region          = each.key
  vpc_id          = aws_vpc.region[each.key].id
  service_name    = "com.amazonaws.${each.key}.s3"
  route_table_ids = [aws_route_table.private[each.key].id]
}

resource "aws_internet_gateway" "egress" {
  for_each = local.new_networks

  region = each.key
  vpc_id = aws_vpc.region[each.key].id
}

resource "aws_subnet" "egress" {
  for_each = local.new_networks

  region            = each.key
  vpc_id            = aws_vpc.region[each.key].id
  availability_zone = "${each.key}${each.value.zones[0]}"
  cidr_block        = cidrsubnet(each.value.cidr, 3, 7)
  tags              = { Name = "${var.name}-egress" }
}

resource "aws_route_table" "egress" {
  for_each = local.new_networks

  region = each.key
  vpc_id = aws_vpc.region[each.key].id

  route {
    cidr_block = "0.0.0.0/0"
    gateway_id = aws_internet_gateway.egress[each.key].id
  }
}

resource "aws_route_table_association" "egress" {
  for_each = local.new_networks

  region         = each.key
  subnet_id      = aws_subnet.egress[each.key].id
  route_table_id = aws_route_table.egress[each.key].id
}

resource "aws_eip" "egress" {
  for_each = local.zonal_nat

  region = each.key
  domain = "vpc"
}

resource "aws_nat_gateway" "egress" {
  for_each = local.new_networks

  region            = each.key
  availability_mode = each.value.nat == "regional" ? "regional" : null
  vpc_id            = each.value.nat == "regional" ? aws_vpc.region[each.key].id : null
  subnet_id         = each.value.nat == "zonal" ? aws_subnet.egress[each.key].id : null
  allocation_id     = each.value.nat == "zonal" ? aws_eip.egress[each.key].id : null
  depends_on        = [aws_internet_gateway.egress]
}

resource "aws_route" "egress" {
  for_each = local.new_networks

  region                 = each.key
  route_table_id         = aws_route_table.private[each.key].id
  destination_cidr_block = "0.0.0.0/0"
  nat_gateway_id         = aws_nat_gateway.egress[each.key].id
}
