// Package pathcount rewrites the number of matches of a pattern as a signed sum of counts that need no enumeration.
//
// If a relationship could be used twice, the matches of a tree at a node would be the product, over its branches, of
// the sum of the matches at each neighbour (Yannakakis, 1981). Cypher forbids the reuse, so the matches in which some
// relationships coincide must be taken out, by inclusion and exclusion over the partitions of the relationships
// (Curticapean, Dell and Marx, "Homomorphisms Are a Good Basis for Counting Small Subgraphs", 2017). Making
// relationships coincide folds the pattern. As long as every folded pattern is a tree, but for self-loops and parallel
// edges, it is counted in the same way. Conditions of the form a <> b fold nodes likewise.
package pathcount
