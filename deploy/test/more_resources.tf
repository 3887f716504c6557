# What test_provider.py adds to the provider's example.

resource "graticule_database" "local" {
  name                   = "eu-only"
  primaries              = 1
  secondaries            = 1
  allowed_regions        = ["r0", "r1"]
  secondaries_per_region = { r1 = 1 }
  read_only              = true
  tx_log_enrichment      = "DIFF"
  deletion_protection    = false
}

resource "graticule_composite_database" "mall" {
  name = "mall"
}

resource "graticule_alias" "constituent" {
  name     = "${graticule_composite_database.mall.name}.orders"
  database = graticule_database.orders.name
}

resource "graticule_index" "text" {
  database   = graticule_database.orders.name
  name       = "it's `odd` \\u0060"
  type       = "FULLTEXT"
  labels     = ["Zo`e", "Café au lait"]
  properties = ["z z", "a"]
}

resource "graticule_index" "vector" {
  database           = graticule_database.orders.name
  name               = "vector"
  type               = "VECTOR"
  relationship_types = ["LIKES"]
  properties         = ["embedding"]
  dimensions         = 8
  similarity         = "euclidean"
}

resource "graticule_constraint" "kinds" {
  for_each = toset(["KEY", "NOT_NULL", "TYPE"])

  database          = graticule_database.orders.name
  name              = each.key
  type              = each.key
  relationship_type = each.key
  properties        = ["since"]
  property_type     = each.key == "TYPE" ? "DATE | LIST<STRING NOT NULL>" : null
}
