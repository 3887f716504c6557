package config

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"graticule/node"
)

// An assignment is one name with its value, as an operator wrote it.
type assignment struct {
	name, value string
	origin      string // for messages: the line, variable or flag
	variable    bool   // from the environment, where "." and "_" cannot be told apart
	indirect    bool   // value names the file that holds the value
}

// assignments lists what the sources assign, weakest first.
func (s Sources) assignments() (all []assignment, err error) {
	if s.File != nil {
		if all, err = readProperties(s.File, "configuration"); err != nil {
			return nil, err
		}
	}
	if s.APOC != nil {
		more, err := readProperties(s.APOC, "apoc.conf")
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	var fromFiles []assignment // these win over plain variables, as in Neo4j's image
	for _, kv := range s.Env {
		key, value, _ := strings.Cut(kv, "=")
		prefix, name, _ := strings.Cut(key, "_")
		name, indirect := strings.CutSuffix(name, "_FILE")
		if prefix != "NEO4J" && prefix != "GRATICULE" || name == "" || containerOnly["NEO4J_"+name] {
			continue
		}
		a := assignment{strings.NewReplacer("__", "_", "_", ".").Replace(name), value, key, true, indirect}
		if !indirect {
			all = append(all, a)
		} else if value != "" {
			fromFiles = append(fromFiles, a)
		}
	}
	all = append(all, fromFiles...)
	for _, name := range slices.Sorted(maps.Keys(s.Flags)) {
		all = append(all, assignment{name: name, value: s.Flags[name], origin: "command line"})
	}
	return all, nil
}

// spelling gives a name in the form in which it is compared with a's.
func (a assignment) spelling(name string) string {
	if a.variable {
		return strings.ReplaceAll(name, "_", ".")
	}
	return name
}

// matches tells whether a assigns a name; a "*" in it stands for any text.
func (a assignment) matches(pattern string) bool {
	name := a.spelling(a.name)
	before, after, wild := strings.Cut(a.spelling(pattern), "*")
	if !wild {
		return name == before
	}
	return strings.HasPrefix(name, before) && strings.HasSuffix(name[len(before):], after)
}

// initialUser reads NEO4J_AUTH, or the file that NEO4J_AUTH_FILE or NEO4J_AUTH_PATH names, which wins.
func initialUser(cfg *node.Config, env []string) error {
	for _, name := range []string{"AUTH_FILE", "AUTH_PATH", "AUTH"} {
		for _, kv := range slices.Backward(env) {
			switch key, value, _ := strings.Cut(kv, "="); {
			case key != "NEO4J_"+name && key != "GRATICULE_"+name:
			case name == "AUTH":
				return auth(cfg, value)
			case value != "":
				text, err := readSecret(value)
				if err != nil {
					return fmt.Errorf("%s: %w", key, err)
				}
				if strings.ContainsAny(text, "\r\n") || auth(cfg, text) != nil {
					return fmt.Errorf("%s: %s must hold one line, neo4j/PASSWORD or none", key, value)
				}
				return nil
			}
		}
	}
	return nil
}

var finalBlankLines = regexp.MustCompile(`[\r\n]\s*$`)

// readSecret gives a file's text without its final line ends. An empty file is an error: it is a secret that was
// not mounted, and starting without it would be unsafe.
func readSecret(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	text, err := readText(f)
	if err == nil && strings.TrimSpace(text) == "" {
		err = fmt.Errorf("%s is empty", name)
	}
	return finalBlankLines.ReplaceAllString(text, ""), err
}

// secret tells whether a setting's value must not be shown.
func secret(name string) bool {
	return strings.HasSuffix(name, "secret") || strings.HasSuffix(name, "password")
}

// commandTimeout limits each command of --expand-commands.
const commandTimeout = 30 * time.Second

var commandWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

func isCommand(value string) bool {
	return strings.HasPrefix(value, "$(") && strings.HasSuffix(value, ")")
}

// expand runs the command of a value $(…) and gives its output. As in Neo4j there is no shell: quotes group words.
func expand(value string, env []string) (string, error) {
	var words []string
	for _, m := range commandWord.FindAllStringSubmatch(value[2:len(value)-1], -1) {
		words = append(words, m[1]+m[2]+m[3])
	}
	if len(words) == 0 {
		return "", errors.New("the command is empty")
	}
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	var out, diagnostics limitedOutput
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = env, &out, &diagnostics, time.Second
	switch err := cmd.Run(); {
	case err == nil:
		return strings.TrimSpace(string(out)), nil
	case ctx.Err() != nil:
		return "", fmt.Errorf("run %s: no result within %s", words[0], commandTimeout)
	case len(out) > fileMax:
		return "", fmt.Errorf("run %s: %w", words[0], errLongOutput)
	default:
		return "", fmt.Errorf("run %s: %w %.200s", words[0], err, strings.TrimSpace(string(diagnostics)))
	}
}

var errLongOutput = fmt.Errorf("the output is larger than %d MiB", fileMax>>20)

type limitedOutput []byte

func (o *limitedOutput) Write(b []byte) (int, error) {
	if *o = append(*o, b...); len(*o) > fileMax {
		return 0, errLongOutput
	}
	return len(b), nil
}
