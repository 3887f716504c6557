package apoc

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
	numbers "golang.org/x/text/number"

	"graticule/cypher/fn"
	"graticule/graph"
)

// valueText gives a value as the database's own texts have it: a STRING as it
// is, a list as List{Long(1), String("x")}.
func valueText(v graph.Value) string {
	switch v.Kind() {
	case graph.KindList, graph.KindMap:
		return fn.Inspect(v)
	}
	return textOf(v)
}

var clockTime = regexp.MustCompile(`(\d\d:\d\d):(\d\d)(?:\.(\d+))?`)

// javaText gives a value as Java prints it: [1, a], {a=1}, 10:00, 10:00:00.500.
func javaText(v graph.Value) string {
	switch v.Kind() {
	case graph.KindList:
		parts := make([]string, len(v.AsList()))
		for i, x := range v.AsList() {
			parts[i] = javaText(x)
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case graph.KindMap:
		parts := make([]string, v.AsMap().Len())
		for i := range parts {
			k, x := v.AsMap().At(i)
			parts[i] = k + "=" + javaText(x)
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case graph.KindNode:
		return fmt.Sprintf("Node[%d]", v.NodeID())
	case graph.KindTime, graph.KindLocalTime, graph.KindDateTime, graph.KindLocalDateTime:
		text := textOf(v)
		m := clockTime.FindStringSubmatchIndex(text)
		if m == nil {
			return text
		}
		clock, second, fraction := text[m[2]:m[3]], text[m[4]:m[5]], ""
		if m[6] >= 0 {
			fraction = "." + text[m[6]:m[7]] + strings.Repeat("0", (3-(m[7]-m[6])%3)%3)
		}
		if second != "00" || fraction != "" {
			clock += ":" + second + fraction
		}
		return text[:m[0]] + clock + text[m[1]:]
	}
	return textOf(v)
}

// filledMessage returns a message, which is a format when there are values.
func filledMessage(message string, values graph.Value) (string, error) {
	if len(values.AsListOrNil()) == 0 {
		return message, nil
	}
	return javaFormat(message, values.AsList(), "en")
}

// violated is the error of a check that did not hold.
func violated(message string, values graph.Value) error {
	text, err := filledMessage(message, values)
	if err != nil {
		return err
	}
	return failed("%s", text)
}

// specifier is %[argument$][flags][width][.precision]conversion.
var specifier = regexp.MustCompile(`%(?:(\d+)\$)?([-#+ 0,(<]*)(\d+)?(?:\.(\d+))?([a-zA-Z%])?`)

// javaFormat puts values into a text as Java's String.format does.
func javaFormat(text string, values []graph.Value, lang string) (string, error) {
	var out strings.Builder
	end, next, last := 0, 0, -1
	for _, m := range specifier.FindAllStringSubmatchIndex(text, -1) {
		part := func(i int) string {
			if m[2*i] < 0 {
				return ""
			}
			return text[m[2*i]:m[2*i+1]]
		}
		out.WriteString(text[end:m[0]])
		end = m[1]
		s := spec{flags: part(2), precision: -1, verb: part(5), lang: lang}
		s.width, _ = strconv.Atoi(part(3))
		if p := part(4); p != "" {
			s.precision, _ = strconv.Atoi(p)
		}
		if s.width > 1<<16 || s.precision > 1<<16 {
			return "", illegal("the width of %s is larger than %d", text[m[0]:m[1]], 1<<16)
		}
		switch s.verb {
		case "%":
			out.WriteString(s.padded("%"))
			continue
		case "n":
			out.WriteByte('\n')
			continue
		}
		if !strings.Contains("bBhHsScCdoxXeEfgG", s.verb) || s.verb == "" {
			return "", &failure{"java.util.UnknownFormatConversionException", "Conversion = '" + cmp.Or(s.verb, "%") + "'"}
		}
		switch at := part(1); {
		case strings.Contains(s.flags, "<"):
		case at != "":
			last, _ = strconv.Atoi(at)
			last--
		default:
			last = next
			next++
		}
		if last < 0 || last >= len(values) {
			return "", &failure{"java.util.MissingFormatArgumentException", "Format specifier '" + text[m[0]:m[1]] + "'"}
		}
		piece, err := s.format(values[last])
		if err != nil {
			return "", err
		}
		out.WriteString(piece)
	}
	out.WriteString(text[end:])
	return out.String(), nil
}

// spec is one specifier; precision is -1 where it has none.
type spec struct {
	flags            string
	width, precision int
	verb, lang       string
}

func (s spec) has(flag string) bool { return strings.Contains(s.flags, flag) }

func (s spec) padded(text string) string {
	n := s.width - len([]rune(text))
	switch {
	case n <= 0:
		return text
	case s.has("-"):
		return text + strings.Repeat(" ", n)
	}
	return strings.Repeat(" ", n) + text
}

// format writes one value.
func (s spec) format(v graph.Value) (string, error) {
	var text string
	switch verb := strings.ToLower(s.verb); {
	case verb == "b":
		text = strconv.FormatBool(!v.IsNull() && (v.Kind() != graph.KindBool || v.IsTrue()))
	case verb == "s" || v.IsNull():
		if s.has("#") || s.verb == "s" && s.flags != "" && strings.Trim(s.flags, "-<") != "" {
			return "", &failure{"java.util.FormatFlagsConversionMismatchException", "Conversion = " + s.verb + ", Flags = " + strings.Trim(s.flags, "-<")}
		}
		text = javaText(v)
	case verb == "h":
		text = strconv.FormatUint(uint64(javaHash(v)), 16)
	case verb == "d" && v.Kind() == graph.KindInt:
		n := v.AsInt()
		return s.number(n < 0, strings.TrimPrefix(strconv.FormatInt(n, 10), "-")), nil
	case (verb == "x" || verb == "o") && v.Kind() == graph.KindInt:
		base, prefix := 16, "0x"
		if verb == "o" {
			base, prefix = 8, "0"
		}
		text = strconv.FormatUint(uint64(v.AsInt()), base)
		if s.has("#") {
			text = prefix + text
		}
		if s.has("0") && len(text) < s.width {
			text = strings.Repeat("0", s.width-len(text)) + text
		}
	case strings.Contains("efg", verb) && v.Kind() == graph.KindFloat:
		return s.float(verb, v.AsFloat()), nil
	default:
		return "", &failure{"java.util.IllegalFormatConversionException", s.verb + " != " + javaClass(v)}
	}
	if r := []rune(text); s.precision >= 0 && s.precision < len(r) && (v.IsNull() || strings.Contains("bsh", strings.ToLower(s.verb))) {
		text = string(r[:s.precision])
	}
	if s.verb == strings.ToUpper(s.verb) {
		text = strings.ToUpper(text)
	}
	return s.padded(text), nil
}

// float writes a FLOAT; halves are rounded up in its decimal digits.
func (s spec) float(verb string, f float64) string {
	digits := strconv.FormatFloat(f, 'f', -1, 64)
	negative := strings.HasPrefix(digits, "-")
	digits = strings.TrimPrefix(digits, "-")
	exact, ok := new(big.Rat).SetString(digits)
	if !ok { // infinite or no number
		text := map[bool]string{true: "NaN", false: "Infinity"}[math.IsNaN(f)]
		if negative {
			text = "-" + text
		}
		return s.padded(text)
	}
	precision := s.precision
	if precision < 0 {
		precision = 6
	}
	if verb == "g" {
		precision = max(precision, 1) - 1
	}
	text := strings.TrimPrefix(strconv.FormatFloat(f, 'e', precision, 64), "-")
	_, power, _ := strings.Cut(text, "e")
	exponent, _ := strconv.Atoi(power)
	switch {
	case verb == "f":
		text = exact.FloatString(precision)
	case verb == "g" && -4 <= exponent && exponent <= precision:
		text = exact.FloatString(precision - exponent)
	}
	if s.verb != verb {
		text = strings.ToUpper(text)
	}
	return s.number(negative, text)
}

// number writes the digits of a number with its sign, its groups and zeros before it.
func (s spec) number(negative bool, digits string) string {
	group, point := separators(s.lang)
	whole, fraction, has := strings.Cut(digits, ".")
	if s.has(",") {
		for i := len(whole) - 3; i > 0; i -= 3 {
			whole = whole[:i] + group + whole[i:]
		}
	}
	text := whole
	if has {
		text += point + fraction
	}
	before, after := "", ""
	switch {
	case negative && s.has("("):
		before, after = "(", ")"
	case negative:
		before = "-"
	case s.has("+"):
		before = "+"
	case s.has(" "):
		before = " "
	}
	if n := s.width - len([]rune(before+text+after)); n > 0 && s.has("0") {
		text = strings.Repeat("0", n) + text
	}
	return s.padded(before + text + after)
}

// separators gives what stands between the groups and before the fraction of numbers in a language.
func separators(lang string) (group, point string) {
	if lang == "" || lang == "en" {
		return ",", "."
	}
	sample := strings.FieldsFunc(message.NewPrinter(language.Make(lang)).Sprint(numbers.Decimal(1234567.5)), func(r rune) bool { return '0' <= r && r <= '9' })
	if len(sample) < 2 {
		return ",", "."
	}
	return sample[0], sample[len(sample)-1]
}

// javaClass gives the class of a value in Java.
func javaClass(v graph.Value) string {
	switch v.Kind() {
	case graph.KindInt:
		return "java.lang.Long"
	case graph.KindFloat:
		return "java.lang.Double"
	case graph.KindString:
		return "java.lang.String"
	case graph.KindBool:
		return "java.lang.Boolean"
	case graph.KindList:
		return "java.util.ArrayList"
	case graph.KindMap:
		return "java.util.HashMap"
	case graph.KindDate:
		return "java.time.LocalDate"
	case graph.KindDateTime:
		return "java.time.ZonedDateTime"
	case graph.KindLocalDateTime:
		return "java.time.LocalDateTime"
	case graph.KindTime:
		return "java.time.OffsetTime"
	case graph.KindLocalTime:
		return "java.time.LocalTime"
	}
	return metaType(v)
}

// javaHash gives the number that %h writes.
func javaHash(v graph.Value) uint32 {
	if v.Kind() == graph.KindString {
		return textHash(v.AsString(), 0)
	}
	return hashOf(v)
}
