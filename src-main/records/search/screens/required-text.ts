// Finds a text that every match of a regular expression contains, so that a search can skip the records without it.

/** The kinds of tokens in a regular expression with the `u` flag. The first one that matches is used. */
const tokenKinds = [
  /\\[pPu]\{[^}]*\}/, // An escape with braces: \p{L}, \u{1F600}
  /\\u....|\\x..|\\c./, // A character code: \u00E9, \x41, \cJ
  /\\k<[^>]*>|\\\d+/, // A backreference: \k<name>, \1
  /\\./, // Any other escape: \d
  /\[(?:\\.|[^\]\\])*\]/, // A character class: [a-z]
  /\{[^}]*\}/, // A counted quantifier: {2,3}
  /./, // Any other character
]
const regexTokens = new RegExp(tokenKinds.map(kind => kind.source).join('|'), 'gsu')

/**
 * Returns the longest run of ASCII letters, digits, `_` and `-` that every match of a valid pattern contains, or an empty string.
 * Example: `ORD-\d+` → `ORD-`.
 */
export function requiredText(pattern: string): string {
  const tokens = pattern.match(regexTokens) ?? []
  let longest = ''
  let run = ''
  let groupDepth = 0
  for (const [index, token] of tokens.entries()) {
    // With alternatives at the top level, no text is required. Text in a group is ignored, because the group may be optional.
    if (token === '|' && groupDepth === 0) return ''
    if (token === '(') groupDepth += 1
    if (token === ')') groupDepth -= 1
    // A character may be absent if `?`, `*` or a count such as `{0,3}` follows it.
    const isOptional = /^[?*{]/.test(tokens[index + 1] ?? '')
    const isRequiredCharacter = groupDepth === 0 && !isOptional && /^[\w-]$/.test(token)
    run = isRequiredCharacter ? run + token : ''
    if (run.length > longest.length) longest = run
  }
  return longest
}
