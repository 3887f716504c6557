package provider

import (
	"regexp"

	"github.com/hashicorp/terraform-plugin-framework-validators/listvalidator"
	"github.com/hashicorp/terraform-plugin-framework-validators/stringvalidator"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/listplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/mapdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/setdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// lowerCase is for database and alias names. The server lowers them, which would show as a change in every plan.
var lowerCase = stringvalidator.RegexMatches(regexp.MustCompile(`^[a-z0-9._-]+$`),
	"must consist of lower-case letters, digits, dots, dashes and underscores")

// immutableString is a required string whose change replaces the resource.
func immutableString(description string, validators ...validator.String) schema.StringAttribute {
	return schema.StringAttribute{
		Required: true, Description: description, Validators: append(validators, stringvalidator.LengthAtLeast(1)),
		PlanModifiers: []planmodifier.String{stringplanmodifier.RequiresReplace()},
	}
}

func optionalImmutableString(description string, validators ...validator.String) schema.StringAttribute {
	attribute := immutableString(description, validators...)
	attribute.Required, attribute.Optional = false, true
	return attribute
}

// immutableList is a required list of strings whose change replaces the resource.
func immutableList(description string, validators ...validator.List) schema.ListAttribute {
	return schema.ListAttribute{
		ElementType: types.StringType, Required: true, Description: description,
		Validators:    append(validators, listvalidator.SizeAtLeast(1)),
		PlanModifiers: []planmodifier.List{listplanmodifier.RequiresReplace()},
	}
}

func optionalImmutableList(description string, validators ...validator.List) schema.ListAttribute {
	attribute := immutableList(description, validators...)
	attribute.Required, attribute.Optional = false, true
	return attribute
}

func boolWithDefault(description string, value bool) schema.BoolAttribute {
	return schema.BoolAttribute{Optional: true, Computed: true, Description: description, Default: booldefault.StaticBool(value)}
}

// stringSet is empty by default.
func stringSet(description string, validators ...validator.Set) schema.SetAttribute {
	return schema.SetAttribute{
		ElementType: types.StringType, Optional: true, Computed: true, Description: description, Validators: validators,
		Default: setdefault.StaticValue(types.SetValueMust(types.StringType, nil)),
	}
}

// mapOf is empty by default.
func mapOf(element attr.Type, description string) schema.MapAttribute {
	return schema.MapAttribute{
		ElementType: element, Optional: true, Computed: true, Description: description,
		Default: mapdefault.StaticValue(types.MapValueMust(element, nil)),
	}
}
