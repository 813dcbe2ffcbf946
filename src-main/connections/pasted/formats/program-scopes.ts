// Tracks the open brackets while settings are read from JSON or source code. Each bracket opens a scope, which decides two things for the
// settings inside: the prefix of their names, and their section. A section is a label for the settings that describe the same cluster.
// Example: in `config = { sasl: { username: 'alice' } }`, the inner scope has the prefix `sasl` and the section `config 1`.

/** The top level, or an object, list or call whose closing bracket is still to come. */
interface Scope {
  /** The name of the setting that `items` become, such as `brokers`. If it is empty, the items are dropped. */
  readonly name: string
  /** The prefix for the named values inside, such as `sasl`. It usually equals `name`, but is empty for a top-level variable. */
  readonly prefix: string
  /** The values without a name, as in `brokers: ['a:9092', 'b:9092']`. They are joined into one setting. */
  readonly items: string[]
  /** The section of the settings inside. Each variable or list element has its own, because each may describe another cluster. */
  readonly section: string
  /** True for square brackets, and for the top level. */
  readonly isList: boolean
  readonly line: number
}

/** An opening bracket, and what precedes it. */
interface Opening {
  readonly bracket: string
  /** The name that the bracket's content is assigned to, including its prefix. */
  readonly name: string | undefined
  /** True for a block, as in HOCON's `kafka {`. */
  readonly isBlock: boolean
  /** True for the arguments of a constructor, as in `new Kafka(`. */
  readonly isArgumentList: boolean
  readonly line: number
}

const depthMax = 64

export class ProgramScopes {
  /** The scopes around the current one, outermost first. */
  readonly #outerScopes: Scope[] = []
  /** The section and name of each nested block so far, to detect a repeated block. */
  readonly #seenBlocks = new Set<string>()
  #current: Scope = { name: '', prefix: '', items: [], section: '', isList: true, line: 1 }
  #sectionCount = 0

  /** The innermost open scope. Initially, this is the top level. */
  get current(): Scope {
    return this.#current
  }

  get isAtTopLevel(): boolean {
    return this.#outerScopes.length === 0
  }

  get isAtMaxDepth(): boolean {
    return this.#outerScopes.length + 1 >= depthMax
  }

  /** Returns `sasl.username` for `username` in the scope `sasl`. */
  addPrefix(name: string): string {
    return [this.#current.prefix, name].filter(part => part !== '').join('.')
  }

  open(opening: Opening): void {
    const name = this.#chooseName(opening)
    const prefix = this.#choosePrefix(opening)
    const section = this.#assignSection(opening, name)
    this.#outerScopes.push(this.#current)
    this.#current = { name, prefix, items: [], section, isList: opening.bracket === '[', line: opening.line }
  }

  /** A bracket without a name of its own, such as an element of a list, inherits the name of the scope around it. */
  #chooseName(opening: Opening): string {
    // The positional arguments of a constructor are not settings. Without a name, the scope drops them.
    if (opening.isArgumentList) return ''
    return opening.name ?? this.#current.name
  }

  /** In `config = { user: … }`, the variable is not part of the setting's name. In the block `kafka { user = … }`, `kafka` is. */
  #choosePrefix(opening: Opening): string {
    const isVariable = this.isAtTopLevel && !opening.isBlock
    if (isVariable) return ''
    return opening.name ?? this.#current.prefix
  }

  /** Returns the scope that it has closed, or undefined if no bracket is open. */
  close(): Scope | undefined {
    const outerScope = this.#outerScopes.pop()
    if (outerScope === undefined) return undefined
    const closedScope = this.#current
    this.#current = outerScope
    return closedScope
  }

  /** Puts the rest of the current scope into a new section. */
  startSection(label: string): void {
    this.#current = { ...this.#current, section: this.#createSection(label) }
  }

  /** Each variable, each element of a list and each repetition of a block may describe another cluster, and gets a new section. */
  #assignSection(opening: Opening, scopeName: string): string {
    const { section: outerSection, isList: isListElement } = this.#current
    if (this.isAtTopLevel) return this.#createSection(opening.name ?? '')
    if (isListElement) return this.#createSection(outerSection)
    // A nested object, such as `sasl: { … }`, describes the same cluster as the scope around it.
    if (!opening.isBlock) return outerSection
    // So does a nested block, unless the section already has a block of that name.
    const blockKey = `${outerSection} ${scopeName}`
    if (this.#seenBlocks.has(blockKey)) return this.#createSection(outerSection)
    this.#seenBlocks.add(blockKey)
    return outerSection
  }

  /** The number makes each section unique, even if its label is not. */
  #createSection(label: string): string {
    this.#sectionCount += 1
    return `${label} ${this.#sectionCount}`
  }
}
