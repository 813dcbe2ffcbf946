import { createLineFinder, type Setting } from './connection-draft.ts'

/** An open object, list or call. `items` are values without a name. */
interface Group {
  readonly name: string
  /** The prefix for the names inside. Empty for a variable, whose name has no meaning here. */
  readonly prefix: string
  readonly items: string[]
  /** The variable or the element of a list that it belongs to. */
  readonly section: string
  readonly isList: boolean
  readonly line: number
}

type Token =
  | { readonly kind: 'text'; readonly value: string; readonly end: number; readonly isFilledIn: boolean }
  | { readonly kind: 'word'; readonly value: string; readonly end: number }
  | { readonly kind: 'mark'; readonly value: string; readonly end: number }

const blank = /(?:\s|#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y
const quoted = /(?:[rRbBuUfF@$]{0,2})("""|'''|"|'|`)((?:\\[\s\S]|(?!\1)[^\\])*)\1/y
const word = /[A-Za-z_$][\w$.-]*|-?\d[\w.]*/y
const mark = /=>|:=|==|[\s\S]/y
const names: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', f: '\f', '\n': '' }
const openers = '{(['
const closers = '})]'
const isNothing = /^(null|none|nil|undefined)$/i
const blockName = /^(?!(?:try|else|do|finally|return|static|new)$)[a-z][a-z\d_.-]*$/
const depthMax = 64
/**
 * The longest expression that is skipped as a whole. Parsing resumes after this length, so that the same text is not rescanned
 * repeatedly.
 */
const expressionCharactersMax = 2_000

function tokenAt(text: string, start: number): Token | undefined {
  blank.lastIndex = start
  blank.exec(text)
  const at = blank.lastIndex
  if (at >= text.length) return undefined
  const match = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = at
    return pattern.exec(text)
  }
  const string = match(quoted)
  if (string !== null) {
    const isRaw = /^[rR@]/.test(string[0]) || string[1] === '`'
    const isInterpolated =
      (/^[fF$]/.test(string[0]) && string[2]?.includes('{') === true) || (string[1] === '`' && string[2]?.includes('${') === true)
    return {
      kind: 'text',
      value: isRaw ? (string[2] ?? '') : unescaped(string[2] ?? ''),
      end: quoted.lastIndex,
      isFilledIn: isInterpolated,
    }
  }
  const found = match(word)
  if (found !== null) return { kind: 'word', value: found[0], end: word.lastIndex }
  const sign = match(mark)?.[0] ?? ''
  return { kind: 'mark', value: sign, end: mark.lastIndex }
}

const unescaped = (text: string): string =>
  text.replace(/\\(?:u\{?([0-9A-Fa-f]{4,6})\}?|x([0-9A-Fa-f]{2})|([\s\S]))/g, (_all, unicode, hex, character) =>
    character === undefined
      ? String.fromCodePoint(Math.min(Number.parseInt(unicode ?? hex, 16), 0x10ffff))
      : (names[character] ?? character),
  )

const isMark = (token: Token | undefined, signs: string): boolean => token?.kind === 'mark' && signs.includes(token.value)
const isAssignment = (token: Token | undefined): boolean => token?.kind === 'mark' && [':', '=', '=>', ':='].includes(token.value)

/**
 * Finds names and values in JSON or in the source code of a program: dictionaries, objects, maps and named arguments. It does not
 * check the syntax and never runs anything.
 */
export function settingsInProgram(text: string): Setting[] {
  const settings: Setting[] = []
  /** True inside a call, where unnamed strings are ignored. */
  let isCall = false
  const groups: Group[] = [{ name: '', prefix: '', items: [], section: '', isList: true, line: 1 }]
  const findLine = createLineFinder(text)
  let line = 1
  let count = 0
  const nameIn = (name: string): string => [groups.at(-1)?.prefix ?? '', name].filter(part => part !== '').join('.')
  let pending: string | undefined
  /** True if `pending` is the name of a block, as in HOCON's `kafka {`. Unlike a variable's name, it is a prefix. */
  let isBlock = false
  const blockNames = new Set<string>()
  const add = (name: string, value: string, details: Partial<Setting> = {}): void =>
    void settings.push({ name, value, line, section: groups.at(-1)?.section ?? '', ...details })
  const take = (value: string, isExpression: boolean): void => {
    if (pending !== undefined) add(pending, value, { isExpression })
    else if (!isExpression) groups.at(-1)?.items.push(value)
    pending = undefined
  }
  const takeCode = (value: string): void => {
    const file = /readFile(?:Sync)?\(\s*(['"])(.+?)\1/.exec(value)?.[2]
    if (file !== undefined) add(`${pending ?? groups.at(-1)?.name ?? ''}.location`, file)
    else if (!isNothing.test(value)) take(value, !/^(-?\d[\w.]*|true|false)$/i.test(value))
    pending = undefined
  }
  for (let token = tokenAt(text, 0); token !== undefined; ) {
    const next = tokenAt(text, token.end)
    let end = token.end
    if (token.kind !== 'mark' && isAssignment(next)) {
      pending = nameIn(token.value)
      line = findLine(token.end)
      end = next?.end ?? end
    } else if (pending === undefined && token.kind === 'word' && isMark(next, '{') && blockName.test(token.value)) {
      pending = nameIn(token.value)
      isBlock = true
    } else if (groups.length === 1 && token.kind === 'word' && token.value === 'class') {
      // Python's classes have no brackets.
      groups[0] = { ...(groups[0] as Group), section: `${next?.value} ${(count += 1)}` }
    } else if (token.value === '$' && isMark(next, '{')) {
      // HOCON's `${?NAME}` has no effect while the variable is unset.
      end = endOfExpression(text, token.end)
      if (text[token.end + 1] !== '?') take(text.slice(token.end - 1, end).trim(), false)
      pending = undefined
    } else if (token.kind === 'text') {
      const whole = joined(text, token)
      // A literal that is followed by an operator or a method call is only a part of the value.
      take(whole.value, token.isFilledIn || isMark(tokenAt(text, whole.end), '+%.'))
      end = whole.end
    } else if (token.kind === 'word' && (pending !== undefined || groups.length > 1)) {
      // `new Kafka(`, `kafka.ConfigMap{` and `dict(` contain settings. Other calls are expressions.
      isCall = isMark(next, '(')
      const opens = isMark(next, '{') || (isMark(next, '(') && /(^|\.)([A-Z]\w*|dict|of)$/.test(token.value))
      if (!opens && token.value !== 'new') {
        isCall = false
        end = endOfExpression(text, token.end)
        takeCode(text.slice(token.end - token.value.length, end).trim())
      }
    } else if (isMark(token, openers) && groups.length < depthMax) {
      const outer = groups.at(-1) as Group
      const name = isCall && token.value === '(' ? '' : (pending ?? outer.name)
      const isSeparate = outer.isList || (isBlock && !addIfNew(blockNames, `${outer.section} ${name}`))
      const section = isSeparate ? `${groups.length === 1 ? (pending ?? '') : outer.section} ${(count += 1)}` : outer.section
      const prefix = groups.length === 1 && !isBlock ? '' : (pending ?? outer.prefix)
      groups.push({ name, prefix, items: [], section, isList: token.value === '[', line })
      isCall = false
      isBlock = false
      pending = undefined
    } else if (isMark(token, closers) && groups.length > 1) {
      const { name, items, line: firstLine } = groups.pop() as Group
      if (items.length > 0 && name !== '') add(name, items.join(','), { line: firstLine })
    }
    token = tokenAt(text, end)
  }
  return settings
}

/** Returns false if the set already has the name. */
function addIfNew(seen: Set<string>, name: string): boolean {
  const isNew = !seen.has(name)
  seen.add(name)
  return isNew
}

/** Joins adjacent string literals, as in Python and C, and those connected with a plus. */
function joined(text: string, first: Token): { readonly value: string; readonly end: number } {
  let { value, end } = first
  for (let next = tokenAt(text, end); next !== undefined; next = tokenAt(text, end)) {
    const other = isMark(next, '+') ? tokenAt(text, next.end) : next
    if (other?.kind !== 'text' || isAssignment(tokenAt(text, other.end))) break
    value += other.value
    end = other.end
  }
  return { value, end }
}

/** Returns the end of an expression: the next comma, line end or closing bracket outside of inner brackets. */
function endOfExpression(text: string, start: number): number {
  let depth = 0
  let at = start
  const last = Math.min(text.length, start + expressionCharactersMax)
  while (at < last) {
    const sign = text[at] as string
    if (`"'`.includes(sign)) {
      at = tokenAt(text, at)?.end ?? at + 1
      continue
    }
    if (openers.includes(sign)) depth++
    else if (closers.includes(sign) && depth-- === 0) break
    else if (depth === 0 && /[,;\n]/.test(sign)) break
    at++
  }
  return at
}
