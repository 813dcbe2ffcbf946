// Reads the settings in command lines: options of kcat, rpk and Kafka's tools, and variables for the shell or a container.
// Example: `kcat -b a:9092 -X sasl.username=alice` results in `bootstrap.servers=a:9092` and `sasl.username=alice`.
import type { Setting, SettingsText } from '../connection-draft.ts'
import { findLoginPart } from '../security/login-names.ts'
import { splitScript, type Word } from './shell-words.ts'

/** The options that pass a setting to kcat, Kafka's tools, Spring Boot or Docker. */
const settingOptions = [
  /-X\s*\$?['"]?[\w.]+=/, // -X sasl.username=alice
  /-b\s*\S+/, // -b a:9092
  /--(?:bootstrap-servers?|brokers|broker-list|command-config)[ =]/,
  /--[\w-]+\.[\w.-]+=/, // --spring.kafka.client-id=billing
  /(?:-e|--env)[ =]+['"]?[A-Za-z_][\w.]*=/, // -e KAFKA_USER=alice
]
/** Any of those options, at the start of a word. */
const knownOption = new RegExp(String.raw`(?:^|\s|\()(?:${settingOptions.map(it => it.source).join('|')})`)
/** A line that starts with a variable, such as `export KAFKA_USER=alice`. */
const variableLine = /^\s*(?:export\s+)?[A-Z_][A-Z0-9_]*=/
/** A program on the same line as a variable, as in `KAFKA_OPTS=… kafka-topics.sh --list`. */
const programAfterVariable = /[\s;](?:[\w./-]*\/)?(?:kcat|kafkacat|rpk|docker|podman|kafka-[a-z.-]+) +[-a-z]/
/** The values of an `export` that only a shell accepts, and a `.env` file does not. */
const shellOnlyValues = [
  /\$'/, // ANSI-C quoting: $'a\tb'
  /'[^']*'["'\\]/, // joined quotes: 'a'"b"
  /(?:'[^']*'|"[^"]*"|[^\s'"])*\s*(?:;\s|&&\s)\s*[^\s#]/, // any value and then a further command: alice && kcat -L
]
const shellExport = new RegExp(String.raw`^\s*export\s+\w+=(?:${shellOnlyValues.map(it => it.source).join('|')})`)
/** `name=value` or `name: value`, but not a Windows path such as `C:\kafka`. */
const propertyLine = /^\s*[\w.]+\s*(?:=|:(?!\\))/

/**
 * Tells shell commands from a properties or `.env` file. Lines that only set a variable could belong to any of these, and are skipped.
 * If the first remaining line is a property, the text is a properties file. Otherwise, it counts as commands if it has an option that
 * passes a setting, or an `export` that only a shell accepts.
 */
export function isCommand(lines: readonly string[]): boolean {
  const isOnlyVariable = (line: string): boolean => variableLine.test(line) && !programAfterVariable.test(line)
  const remainingLines = lines.filter(line => !isOnlyVariable(line))
  const firstLine = remainingLines[0] ?? ''
  const startsWithProperty = propertyLine.test(firstLine) && !variableLine.test(firstLine)
  if (startsWithProperty) return false
  return remainingLines.some(line => knownOption.test(line)) || lines.some(line => shellExport.test(line))
}

/** Options of Kafka's tools, kcat and rpk that define how to connect to a cluster. */
const settingOfOption: ReadonlyMap<string, string> = new Map([
  ['-b', 'bootstrap.servers'],
  ['--bootstrap-server', 'bootstrap.servers'],
  ['--bootstrap-servers', 'bootstrap.servers'],
  ['--broker-list', 'bootstrap.servers'],
  ['--brokers', 'bootstrap.servers'],
  ['-F', 'command-config'],
  ['--command-config', 'command-config'],
  ['--producer.config', 'command-config'],
  ['--consumer.config', 'command-config'],
])
/** The words that are followed by `name=value`. */
const assigningWords = ['export', '-X', '--producer-property', '--consumer-property', '--command-property']
const containerOptions = ['-e', '--env']
const containerProgram = /(?:^|\/)(?:docker|podman|nerdctl|kubectl)$/

export function readCommands(text: string): SettingsText {
  const { commands, warnings } = splitScript(text)
  const settingsByCommand = commands.map(findSettings)
  const hasSeveralAddresses = settingsByCommand.filter(hasAddress).length > 1
  // A section keeps settings apart from the rest of the text. Each command with its own address needs one, and so does each container.
  const needsSection = (setting: Setting): boolean => hasSeveralAddresses || setting.isContainer === true
  const settings = settingsByCommand.flatMap((commandSettings, index) =>
    commandSettings.map(setting => (needsSection(setting) ? { ...setting, section: `command ${index + 1}` } : setting)),
  )
  return { form: 'command-line options', settings, warnings }
}

const hasAddress = (settings: readonly Setting[]): boolean => settings.some(({ name }) => name === 'bootstrap.servers')

/**
 * Returns the settings of one command. Login options such as `--user` are included, but marked as unsupported. All values are marked as
 * verbatim, which means that `$name` in them is plain text: `splitScript` has already rewritten real references as `${name}`.
 */
function findSettings(words: readonly Word[]): Setting[] {
  const runsContainer = words.some(({ text }) => containerProgram.test(text))
  const variableCount = countLeadingVariables(words)
  const settings: Setting[] = []
  for (let index = 0; index < words.length; index += 1) {
    const { text, line } = words[index] as Word
    const option = splitOption(text, words[index + 1]?.text ?? '')
    const variable = index < variableCount ? parseAssignment(text) : undefined
    const supportedSetting = variable ?? readOption(option, runsContainer)
    const setting = supportedSetting ?? findUnsupportedLogin(text, option, runsContainer)
    if (setting !== undefined) settings.push({ ...setting, line, isVerbatim: true })

    // In `-b a:9092`, the next word is the option's argument, and must not be read as an option itself.
    const containsItsValue = option.isJoined || text.includes('=')
    const hasUsedNextWord = supportedSetting !== undefined && !containsItsValue
    if (hasUsedNextWord) index += 1
  }
  return settings
}

/** Returns how many words may assign a variable: those before the program, or all in an `export`. */
function countLeadingVariables(words: readonly Word[]): number {
  const programIndex = words.findIndex(({ text }) => !/^\w+=/.test(text))
  const hasProgram = programIndex >= 0 && words[programIndex]?.text !== 'export'
  return hasProgram ? programIndex : words.length
}

interface Option {
  readonly name: string
  readonly argument: string
  /** True for `--name=argument` and `-Xargument`. */
  readonly isJoined: boolean
}

const longOptionWithArgument = /^(?<name>--[\w.-]+)=(?<argument>.*)$/s
const shortOptionWithArgument = /^(?<name>-[Xeb])(?<argument>\S*[=:].*)$/s

/** Treats any word as an option. Its argument is either part of the word, or else the next word. */
function splitOption(word: string, nextWord: string): Option {
  const joined = longOptionWithArgument.exec(word) ?? shortOptionWithArgument.exec(word)
  const { name = word, argument = nextWord } = joined?.groups ?? {}
  return { name, argument, isJoined: joined !== null }
}

function parseAssignment(text: string): Setting | undefined {
  const { name, value = '' } = /^(?<name>\w[\w.-]*)=(?<value>.*)$/s.exec(text)?.groups ?? {}
  return name === undefined ? undefined : { name, value }
}

function readOption({ name, argument, isJoined }: Option, runsContainer: boolean): Setting | undefined {
  if (assigningWords.includes(name)) return parseAssignment(argument)
  if (containerOptions.includes(name)) return readContainerVariable(argument, runsContainer)
  const settingName = settingOfOption.get(name)
  if (settingName !== undefined) return { name: settingName, value: argument }
  // Spring Boot takes any property as an option.
  return isJoined && name.includes('.') ? { name: name.slice('--'.length), value: argument } : undefined
}

function readContainerVariable(argument: string, runsContainer: boolean): Setting | undefined {
  // With `-e NAME` and no value, Docker passes on the shell's variable, so the value is the reference `${NAME}`.
  const inheritedVariable = runsContainer ? { name: argument, value: `\${${argument}}` } : undefined
  const variable = parseAssignment(argument) ?? inheritedVariable
  return variable && { ...variable, isContainer: true }
}

/** Finds a credential in an unknown option, such as `--user`. Its meaning depends on the program, so the user is only told about it. */
function findUnsupportedLogin(word: string, option: Option, runsContainer: boolean): Setting | undefined {
  // Docker's `--user` is the user of the operating system.
  if (runsContainer && option.name === '--user') return undefined
  const setting = option.name.startsWith('--') ? { name: option.name, value: option.argument } : parseAssignment(word)
  const namesCredential = setting !== undefined && findLoginPart(setting.name) !== undefined
  return namesCredential ? { ...setting, isUnsupported: true } : undefined
}
