# Connects as NEO4J_URI, NEO4J_USERNAME and NEO4J_PASSWORD say.
provider "graticule" {}

data "graticule_servers" "all" {}

resource "graticule_database" "orders" {
  name      = "orders"
  primaries = min(3, length([for s in data.graticule_servers.all.servers : s if s.mode_constraint != "SECONDARY"]))
}

resource "graticule_alias" "shop" {
  name       = "shop"
  database   = graticule_database.orders.name
  properties = { owner = "sales" }
}

resource "graticule_constraint" "order_id" {
  database   = graticule_database.orders.name
  name       = "order_id"
  type       = "UNIQUE"
  label      = "Order"
  properties = ["id"]
}

resource "graticule_index" "order_placed" {
  database   = graticule_database.orders.name
  name       = "order_placed"
  labels     = ["Order"]
  properties = ["placed"]
}

resource "graticule_role" "support" {
  name = "support"
}

resource "graticule_grant" "access" {
  role      = graticule_role.support.name
  privilege = "ACCESS ON DATABASE ${graticule_database.orders.name}"
}

resource "graticule_grant" "read" {
  role      = graticule_role.support.name
  privilege = "MATCH {*} ON GRAPH ${graticule_database.orders.name}"
}

resource "graticule_grant" "hide_pins" {
  role      = graticule_role.support.name
  privilege = "READ {pin} ON GRAPH ${graticule_database.orders.name} NODES Card"
  deny      = true
}

resource "graticule_user" "clerk" {
  name          = "clerk"
  password_wo   = var.clerk_password
  roles         = [graticule_role.support.name]
  home_database = graticule_alias.shop.name
}

data "graticule_databases" "all" {
  depends_on = [graticule_database.orders]
}

output "databases" {
  description = "Names of all databases."
  value       = data.graticule_databases.all.databases[*].name
}
