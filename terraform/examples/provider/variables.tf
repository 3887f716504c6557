variable "clerk_password" {
  description = "Password of the user clerk. It is stored in neither the plan nor the state."
  type        = string
  ephemeral   = true
}
