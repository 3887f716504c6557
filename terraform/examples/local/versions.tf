terraform {
  required_version = ">= 1.11"

  required_providers {
    graticule = {
      source  = "graticule.local/graticule/graticule"
      version = "~> 0.1"
    }
  }
}
