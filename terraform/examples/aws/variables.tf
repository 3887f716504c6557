variable "package" {
  description = "A Linux archive from `make dist`."
  type        = string
}
