provider "google" {
  project = var.project
}

module "cluster" {
  source = "../../modules/gcp"

  project = var.project
  domain  = "graph.example.internal"
  package = var.package
  survive = "region"

  bucket_location = "europe-west1" # where the backups of all databases are kept

  regions = {
    europe-west1 = { cidr = "10.1.0.0/20", primaries = 1, secondaries = 1, analytics = 1 }
    us-east1     = { cidr = "10.2.0.0/20", primaries = 1, secondaries = 1 }
    asia-south1  = { cidr = "10.3.0.0/20", primaries = 1, secondaries = 1 }
  }
}
