# Remembers what each region was created with. A change to any of it would replace the region's volumes all at once.

locals {
  pinned = { for region, r in var.regions : region => jsonencode({ domain = var.domain, cidr = r.cidr, zones = r.zones }) }
}

resource "terraform_data" "pinned" {
  for_each = local.pinned
  input    = each.value

  lifecycle {
    ignore_changes = [input]

    postcondition {
      condition = self.input == each.value
      error_message = format(
        "Region %s was created with %s. A change would replace its servers at once: restore into a new cluster instead.",
        each.key, self.input,
      )
    }
  }
}
