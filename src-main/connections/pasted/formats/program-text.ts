// Finds settings in JSON and in source code of any language. It reads one token at a time. A name before `:` or `=` waits for its
// value, and the two become a setting. An opening bracket starts a nested scope, whose name becomes the prefix of the names inside.
// Example: `const config = { brokers: ['a:9092', 'b:9092'], sasl: { username: 'alice' } }` results in `brokers=a:9092,b:9092` and
// `sasl.username=alice`, both in the section `config 1`. A section is a label for the settings that describe the same cluster.
import { createLineFinder, type Setting } from '../connection-draft.ts'
import { ProgramScopes } from './program-scopes.ts'
import {
  closingBrackets,
  findExpressionEnd,
  isAssignment,
  isPunctuation,
  joinStrings,
  openingBrackets,
  readToken,
  type Token,
} from './program-tokens.ts'

/**
 * Finds names and values in JSON or in the source code of a program: dictionaries, objects, maps and named arguments. It does not
 * check the syntax and never runs anything.
 */
export const readProgramSettings = (text: string): Setting[] => new ProgramScanner(text).scan()

/** A string that is followed by one of these characters is only a part of the value, as in `'a' + b`, `'%s' % b` or `'a'.trim()`. */
const operatorsAfterString = '+%.'
const nullLiteral = /^(?:null|none|nil|undefined)$/i
const numberOrBoolean = /^(?:-?\d[\w.]*|true|false)$/i
/** A lowercase word that may name a block, as in `kafka {` in HOCON (`application.conf`). Keywords such as `try` are excluded. */
const blockName = /^(?!(?:try|else|do|finally|return|static|new)$)[a-z][a-z\d_.-]*$/
/** Matches `Kafka`, `dict` or `Map.of`. The arguments of such a call are searched for settings. Any other call is a single value. */
const constructorName = /(?:^|\.)(?:[A-Z]\w*|dict|of)$/
/** `ca: fs.readFileSync('ca.pem')` becomes the setting `ca.location=ca.pem`. */
const readFileCall = /readFile(?:Sync)?\(\s*(?<quote>['"])(?<path>.+?)\k<quote>/

class ProgramScanner {
  readonly #text: string
  readonly #findLine: (offset: number) => number
  readonly #settings: Setting[] = []
  readonly #scopes = new ProgramScopes()
  /** The position in the text at which the next token is read. */
  #offset = 0
  /** The line of the latest name. */
  #line = 1
  /** The name whose value comes next. */
  #pendingName: string | undefined
  /** True if the next bracket opens a block, as in HOCON's `kafka {`. */
  #nextBracketOpensBlock = false
  /** True if the next bracket opens the arguments of a constructor, whose unnamed strings are ignored. */
  #nextBracketOpensCall = false

  constructor(text: string) {
    this.#text = text
    this.#findLine = createLineFinder(text)
  }

  scan(): Setting[] {
    for (let token = this.#peek(); token !== undefined; token = this.#peek()) {
      this.#offset = token.end
      this.#handleToken(token, this.#peek())
    }
    return this.#settings
  }

  #peek(): Token | undefined {
    return readToken(this.#text, this.#offset)
  }

  /** A token is punctuation, a string or a word. Those that match no rule, such as commas and top-level keywords, are skipped. */
  #handleToken(token: Token, next: Token | undefined): void {
    if (token.kind === 'punctuation') this.#handlePunctuation(token)
    else if (next !== undefined && isAssignment(next)) this.#startAssignment(token, next)
    else if (token.value === '$' && isPunctuation(next, '{')) this.#readSubstitution(token)
    else if (token.kind === 'string') this.#readString(token)
    else this.#handleWord(token, next)
  }

  #handlePunctuation(token: Token): void {
    if (isPunctuation(token, openingBrackets)) this.#openScope(token.value)
    else if (isPunctuation(token, closingBrackets)) this.#closeScope()
  }

  #handleWord(word: Token, next: Token | undefined): void {
    const expectsValue = this.#pendingName !== undefined
    if (!expectsValue && isPunctuation(next, '{') && blockName.test(word.value)) this.#startBlock(word)
    else if (this.#scopes.isAtTopLevel && word.value === 'class') this.#startClass(next)
    // Inside brackets, a word without a name may be an item of a list.
    else if (expectsValue || !this.#scopes.isAtTopLevel) this.#readConstructorOrExpression(word, next)
  }

  #startAssignment(name: Token, operator: Token): void {
    this.#pendingName = this.#scopes.addPrefix(name.value)
    this.#line = this.#findLine(name.end)
    this.#offset = operator.end
  }

  #startBlock(name: Token): void {
    this.#pendingName = this.#scopes.addPrefix(name.value)
    this.#nextBracketOpensBlock = true
  }

  /** Python's classes have no brackets, so a class's section lasts until the next class. */
  #startClass(name: Token | undefined): void {
    this.#scopes.startSection(`${name?.value}`)
  }

  /** Reads HOCON's `${NAME}`, and keeps that text as the value. The optional `${?NAME}` is skipped, as if its variable were unset. */
  #readSubstitution(dollar: Token): void {
    this.#offset = findExpressionEnd(this.#text, dollar.end)
    const isOptional = this.#text[dollar.end + '{'.length] === '?'
    const reference = this.#text.slice(dollar.end - '$'.length, this.#offset).trim()
    if (!isOptional) this.#addValue(reference, { isExpression: false })
    this.#pendingName = undefined
  }

  #readString(token: Token): void {
    const { value, end } = joinStrings(this.#text, token)
    this.#offset = end
    const isExpression = token.isInterpolated === true || isPunctuation(this.#peek(), operatorsAfterString)
    this.#addValue(value, { isExpression })
    this.#pendingName = undefined
  }

  /** The name of a constructor, as in `new Kafka(` or `kafka.ConfigMap{`, is skipped, so that its bracket opens a scope. */
  #readConstructorOrExpression(word: Token, next: Token | undefined): void {
    const isCall = isPunctuation(next, '(')
    const isConstructor = word.value === 'new' || isPunctuation(next, '{') || (isCall && constructorName.test(word.value))
    this.#nextBracketOpensCall = isConstructor && isCall
    if (!isConstructor) this.#readExpression(word)
  }

  /** Reads a value that starts with a word, such as `true` or `os.getenv('USER')`. */
  #readExpression(firstWord: Token): void {
    const start = firstWord.end - firstWord.value.length
    this.#offset = findExpressionEnd(this.#text, firstWord.end)
    const code = this.#text.slice(start, this.#offset).trim()
    const path = readFileCall.exec(code)?.groups?.['path']
    if (path !== undefined) this.#addSetting({ name: `${this.#pendingName ?? this.#scopes.current.name}.location`, value: path })
    else if (!nullLiteral.test(code)) this.#addValue(code, { isExpression: !numberOrBoolean.test(code) })
    this.#pendingName = undefined
  }

  #openScope(bracket: string): void {
    if (this.#scopes.isAtMaxDepth) return
    this.#scopes.open({
      bracket,
      name: this.#pendingName,
      isBlock: this.#nextBracketOpensBlock,
      isArgumentList: this.#nextBracketOpensCall && bracket === '(',
      line: this.#line,
    })
    this.#nextBracketOpensCall = false
    this.#nextBracketOpensBlock = false
    this.#pendingName = undefined
  }

  /** The unnamed items of the scope, as in `brokers: ['a:9092', 'b:9092']`, become one setting with the scope's name. */
  #closeScope(): void {
    const closedScope = this.#scopes.close()
    if (closedScope === undefined) return
    const { name, items, line } = closedScope
    if (items.length > 0 && name !== '') this.#addSetting({ name, value: items.join(','), line })
  }

  /**
   * Adds the value of the pending name, or else an item of the current scope. `isExpression` marks code whose result is unknown, such as
   * `os.getenv('USER')`, as opposed to a literal.
   */
  #addValue(value: string, { isExpression }: { readonly isExpression: boolean }): void {
    if (this.#pendingName !== undefined) this.#addSetting({ name: this.#pendingName, value, isExpression })
    else if (!isExpression) this.#scopes.current.items.push(value)
  }

  #addSetting(setting: Setting): void {
    this.#settings.push({ line: this.#line, section: this.#scopes.current.section, ...setting })
  }
}
