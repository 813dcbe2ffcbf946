import { createLineFinder, type Setting } from './connection-draft.ts'

const knownOption =
  /(?:^|\s|\()(?:-X\s*['"]?[\w.]+=|-b\s*\S+|--(?:bootstrap-servers?|brokers|broker-list|command-config)[ =]|--[\w-]+\.[\w.-]+=|(?:-e|--env)[ =]+['"]?[A-Za-z_][\w.]*=)/

/** True if a line has an option that names settings. A script may begin with variables, but not with a property. */
export function isCommand(lines: readonly string[]): boolean {
  const commands = lines.filter(line => !/^\s*(?:export\s+)?[A-Z_][A-Z0-9_]*=/.test(line))
  return commands.some(line => knownOption.test(line)) && !/^\s*[\w.]+\s*[=:]/.test(commands[0] ?? '')
}

interface Word {
  text: string
  readonly line: number
}

const piece = /\$?'((?:[^'\\]|\\[\s\S])*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y
/** A line that begins with an option continues the command, since backslashes get lost in chats. */
const nextCommand = /\n(?=[ \t]*[$>]?[ \t]*[\w./])|&&\s/y
const shellComment = /#[^\n]*/y

/** Resolves escapes, and writes the variables that a shell would expand as `${name}`, to tell them from a literal `$`. */
const markVariables = (text: string): string =>
  text.replace(/\\(["\\$`\n])|\$(?!ConnectionString\b)(\w+)|`[^`]*`/g, (_all, escaped?: string, name: string = '') =>
    escaped === undefined ? `\${${name}}` : escaped.trim(),
  )

/** Splits a script into commands, and these into words. Supports quotes, escapes, comments and continued lines. */
function splitCommands(text: string): Word[][] {
  const findLine = createLineFinder(text)
  let words: Word[] = []
  const commands = [words]
  let word: Word | undefined
  for (let at = 0; at < text.length; ) {
    const match = (pattern: RegExp): RegExpExecArray | null => {
      pattern.lastIndex = at
      return pattern.exec(text)
    }
    const separator = match(nextCommand)
    const skipped = separator ?? (word === undefined ? match(shellComment) : null)
    const found = skipped === null ? match(piece) : null
    if (separator !== null) commands.push((words = []))
    // Without a match, this is a space or a quote that is never closed.
    if (found === null) word = undefined
    else if (found[3] !== '\n') {
      const [, single, double, escaped, plain] = found
      if (word === undefined) words.push((word = { text: '', line: findLine(at) }))
      word.text += single ?? escaped ?? markVariables(double ?? plain ?? '')
    }
    at += (skipped ?? found)?.[0].length ?? 1
  }
  return commands
}

/** Options of Kafka's tools, kcat and rpk that define how to connect to a cluster. */
const options: Readonly<Record<string, string>> = {
  '-b': 'bootstrap.servers',
  '--bootstrap-server': 'bootstrap.servers',
  '--bootstrap-servers': 'bootstrap.servers',
  '--broker-list': 'bootstrap.servers',
  '--brokers': 'bootstrap.servers',
  '-F': 'command-config',
  '--command-config': 'command-config',
  '--producer.config': 'command-config',
  '--consumer.config': 'command-config',
}
const propertyOptions = ['-X', '--producer-property', '--consumer-property', '--command-property']

/** Each command is a section if several have an address. The variables of a container always are. */
export function settingsInCommand(text: string): Setting[] {
  const commands = splitCommands(text).map(settingsInWords)
  const several = commands.filter(settings => settings.some(({ name }) => name === 'bootstrap.servers')).length > 1
  return commands.flatMap((settings, index) =>
    settings.map(setting => (several || setting.isContainer ? { ...setting, section: `command ${index + 1}` } : setting)),
  )
}

function settingsInWords(words: readonly Word[]): Setting[] {
  const settings: Setting[] = []
  const isDocker = words.some(({ text }) => /(?:^|\/)(?:docker|podman|nerdctl|kubectl)$/.test(text))
  for (const [at, { text: word, line }] of words.entries()) {
    const [option = '', inline] = (/^(--[\w.-]+)=([\s\S]*)$/.exec(word) ?? /^(-X|-e|-b)(\S*[=:][\s\S]*)$/.exec(word))?.slice(
      1,
    ) ?? [word]
    const argument = inline ?? words[at + 1]?.text ?? ''
    const add = (name: string, value: string, isContainer = false): void =>
      void settings.push({ name, value, line, isVerbatim: true, isContainer })
    const [, assigned, value = ''] = /^([\w.-]+)=([\s\S]*)$/.exec(argument) ?? []
    const isVariable = option === '-e' || option === '--env'
    const name = Object.hasOwn(options, option) ? options[option] : undefined
    if (assigned !== undefined && (isVariable || option === 'export' || propertyOptions.includes(option)))
      add(assigned, value, isVariable)
    // Docker passes on the value that this variable has in the shell.
    else if (isVariable && isDocker) add(argument, `\${${argument}}`, true)
    else if (name !== undefined) add(name, argument)
    // Spring Boot takes any property as an option.
    else if (inline !== undefined && option.includes('.')) add(option.slice(2), inline)
    else if (at === 0 && /^\w+=/.test(word)) add(word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1))
  }
  return settings
}
