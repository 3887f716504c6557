package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// failUnknown makes every group of commands fail unless one of them is named. Left alone, cobra prints the usage and
// exits with 0, which a scheduled job takes for success.
func failUnknown(root *cobra.Command) {
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	var visit func(*cobra.Command)
	visit = func(parent *cobra.Command) {
		for _, c := range parent.Commands() {
			if parent == root && c.Name() == "help" {
				c.Args = func(_ *cobra.Command, words []string) error { return knownTopic(root, words) }
			}
			if !c.Runnable() {
				c.RunE, c.FParseErrWhitelist.UnknownFlags = unknownCommand, true
			}
			visit(c)
		}
	}
	visit(root)
}

func knownTopic(root *cobra.Command, words []string) error {
	found, rest, err := root.Find(words)
	if err == nil && len(rest) > 0 {
		return unknownCommand(found, rest)
	}
	return err
}

func unknownCommand(group *cobra.Command, words []string) error {
	if len(words) == 0 {
		return fmt.Errorf("%q needs a command", group.CommandPath())
	}
	group.SilenceUsage, group.SuggestionsMinimumDistance = true, 2
	advice := "`" + group.CommandPath() + " --help` lists the commands"
	if similar := group.SuggestionsFor(words[0]); len(similar) > 0 {
		advice = "did you mean " + strings.Join(similar, " or ") + "?"
	}
	return fmt.Errorf("unknown command %q for %q; %s", words[0], group.CommandPath(), advice)
}
