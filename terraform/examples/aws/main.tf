provider "aws" {
  region = "eu-west-1"
}

module "cluster" {
  source = "../../modules/aws"

  domain  = "graph.example.internal"
  package = var.package
  survive = "region"

  regions = {
    eu-west-1  = { cidr = "10.1.0.0/20", primaries = 1, secondaries = 1, analytics = 1 }
    us-east-2  = { cidr = "10.2.0.0/20", primaries = 1, secondaries = 1 }
    ap-south-1 = { cidr = "10.3.0.0/20", primaries = 1, secondaries = 1 }
  }
}
