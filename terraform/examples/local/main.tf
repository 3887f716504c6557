module "cluster" {
  source = "../../modules/local"

  binary          = "${path.module}/../../../bin/graticule"
  regions         = var.regions
  survive         = "region"
  removed_servers = var.removed_servers

  round_trips_ms = {
    for pair, ms in { "eu-west/ap-south" = 80, "us-east/ap-south" = 120 } :
    pair => ms if length(setintersection(split("/", pair), keys(var.regions))) == 2
  }
}

provider "graticule" {
  uri      = module.cluster.uri
  password = module.cluster.admin_password
}

resource "graticule_database" "orders" {
  name                = "orders"
  primaries           = module.cluster.topology.primaries
  secondaries         = module.cluster.topology.secondaries
  deletion_protection = false
}

resource "graticule_user" "app" {
  name          = "app"
  password_wo   = var.app_password
  roles         = ["publisher"]
  home_database = graticule_database.orders.name
}
