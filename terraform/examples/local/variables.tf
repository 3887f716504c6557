variable "regions" {
  description = "Servers by region. Add a region and apply again to grow the cluster."
  type        = map(map(number))
  default = {
    eu-west  = { primaries = 1, analytics = 1 }
    us-east  = { primaries = 1, secondaries = 1 }
    ap-south = { primaries = 1 }
  }
}

variable "app_password" {
  description = "Password of the user app."
  type        = string
  default     = "password123"
  ephemeral   = true
}

variable "removed_servers" {
  description = "Primaries that may go, such as ap-south-primary-1."
  type        = set(string)
  default     = []
}
