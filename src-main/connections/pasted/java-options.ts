// Java clients take their login from two places besides their properties: a JAAS file, and the JVM's -D options. This module
// finds both in a pasted text, turns them into settings, and applies them to the draft of the connection. Examples:
// - `KafkaClient { …PlainLoginModule required username="a" password="b"; };` becomes the internal setting `jaas.section`.
// - `-Djava.security.auth.login.config=jaas.conf` becomes a setting with that name, and the file is read later.
import { JaasError, type JaasSections, loginModuleText, parseJaasFile } from '../../../broker-core/kafka/model/jaas.ts'
import { toFailure } from '../../base/failures.ts'
import { decodeText } from '../../shared/text/decode-text.ts'
import {
  blankOut,
  type ConnectionDraft,
  createLineFinder,
  type Setting,
  type SettingHandler,
  createSetter,
} from './connection-draft.ts'
import { applyJaas } from './sasl-settings.ts'

/** A comment that is never closed runs to the end of the text. */
const blockComment = String.raw`\/\*(?:[^*]|\*(?!\/))*(?:\*\/|(?![\s\S]))`
/** Quoted values, comments, single slashes, and any other text without braces. */
const sectionBody = String.raw`(?:"(?:[^"\\\n]|\\.)*"|${blockComment}|\/\/[^\n]*\n|\/(?![*/])|[^"{}/])*`
/** A section such as `KafkaClient { … };`. */
const namedSection = String.raw`(?<sectionName>[\w.-]+)\s*\{${sectionBody}\}[ \t]*;?`
/** The start of a line, or the position right after a section or a comment. */
const partStart = String.raw`(?:^|(?<=\};|\*\/))[ \t]*`
/** Comments are matched too, so that a section inside of a comment is not taken for a real one. */
const sectionOrComment = new RegExp(`${partStart}(?:${blockComment}|${namedSection})`, 'gm')
const spaceOrComments = String.raw`(?:\s|${blockComment}|\/\/[^\n]*\n)*`
/** Matches `KafkaClient {` or `{ SomeModule required`, which distinguishes JAAS from other blocks in braces, such as HOCON. */
const jaasStart = new RegExp(
  String.raw`\bKafkaClient\s*\{|\{${spaceOrComments}[\w.$]+\s+(?:required|requisite|sufficient|optional)\b`,
)
/** `-Djava.security.auth.login.config=FILE` or `-Djava.security.krb5.conf=FILE`. */
const systemProperty = /-D(?<name>java\.security\.(?:auth\.login\.config|krb5\.conf))==?["']?(?<value>[^\s"']+)/g
/** `KAFKA_OPTS="-D…"` on a line of its own. It is removed, because it would mislead the detection of the other lines' format. */
const optionsLine = /^[ \t]*(?:(?:export|set)[ \t]+)?(?:[A-Z_]+=)?["']?-D[^\s"']+(?:[ \t]+-[DX][^\s"']+)*["']?[ \t]*$/gm

/** Splits a text into its JAAS sections and -D options, as `settings`, and the `rest`, which often has settings in another format. */
export function extractJavaOptions(text: string): { readonly settings: readonly Setting[]; readonly rest: string } {
  const jaasParts = findJaasParts(text)
  const findLine = createLineFinder(text)
  const settings = [...joinClientSections(jaasParts, findLine), ...findSystemProperties(text, findLine)]
  const withoutJaas = jaasParts.length === 0 ? text : blankOutJaas(text)
  const rest = settings.length === 0 ? withoutJaas : withoutJaas.replace(optionsLine, '')
  return { settings, rest }
}

type FindLine = (offset: number) => number

function findJaasParts(text: string): RegExpExecArray[] {
  if (!/KafkaClient|LoginModule/.test(text)) return []
  return [...text.matchAll(sectionOrComment)].filter(match => jaasStart.test(match[0]))
}

/** Returns one setting with the text of all sections KafkaClient, or none if there is no such section. */
function joinClientSections(jaasParts: readonly RegExpExecArray[], findLine: FindLine): Setting[] {
  const sections = jaasParts.filter(match => match.groups?.['sectionName'] === 'KafkaClient')
  const [firstSection] = sections
  if (firstSection === undefined) return []
  const ensureSemicolon = (section: string): string => section.replace(/;?$/, ';')
  const value = sections.map(match => ensureSemicolon(match[0])).join('\n')
  return [{ name: 'jaas.section', value, line: findLine(firstSection.index), isVerbatim: true }]
}

function findSystemProperties(text: string, findLine: FindLine): Setting[] {
  return [...text.matchAll(systemProperty)].map(match => {
    const { name = '', value = '' } = match.groups ?? {}
    return { name, value, line: findLine(match.index) }
  })
}

/** Removes JAAS sections and block comments, and keeps other blocks in braces. */
function blankOutJaas(text: string): string {
  return text.replace(sectionOrComment, (part, sectionName?: string) => {
    const isComment = sectionName === undefined
    return isComment || jaasStart.test(part) ? blankOut(part) : part
  })
}

/** For each extracted setting, a handler that stores its value in the draft, the connection that is being built. */
export const javaOptionSettings: Readonly<Record<string, SettingHandler>> = {
  'java.security.auth.login.config': createSetter((draft, value) => (draft.jaasFile = value)),
  'jaas.section': createSetter((draft, value) => (draft.jaasSection = value)),
}

/** Applies the section KafkaClient that was pasted, or else that of the JAAS file. As in Kafka, `sasl.jaas.config` takes precedence. */
export async function readJaasFile(draft: ConnectionDraft, readFile: (path: string) => Promise<Uint8Array>): Promise<void> {
  const { jaasFile, jaasSection: pastedSection, hasLoginModule, problems } = draft
  if (hasLoginModule === true) return
  try {
    let text = pastedSection
    if (text === undefined && jaasFile !== undefined) text = decodeText(await readFile(jaasFile)).text
    if (text === undefined) return
    const problem = applyClientSection(parseJaasFile(text), draft)
    if (problem !== undefined) problems.push(problem)
  } catch (error) {
    const subject = pastedSection === undefined ? `The JAAS file ${jaasFile}` : 'The section KafkaClient'
    problems.push(
      error instanceof JaasError
        ? `${subject} is invalid: ${error.message}.`
        : `${subject} cannot be read: ${toFailure(error).message}. Paste its section KafkaClient too.`,
    )
  }
}

export const moduleOfMechanism: Readonly<Record<string, string>> = {
  PLAIN: 'PlainLoginModule',
  'SCRAM-SHA-256': 'ScramLoginModule',
  'SCRAM-SHA-512': 'ScramLoginModule',
  OAUTHBEARER: 'OAuthBearerLoginModule',
  AWS_MSK_IAM: 'IAMLoginModule',
  GSSAPI: 'Krb5LoginModule',
}

/**
 * Applies a login module to the draft, and returns a problem if that fails. If there are several modules, the mechanism selects one.
 * Kafka's default mechanism is GSSAPI.
 */
function applyClientSection(sections: JaasSections, draft: ConnectionDraft): string | undefined {
  const modules = sections.get('KafkaClient') ?? []
  if (modules.length === 0) return 'The JAAS settings have no login module in a section KafkaClient.'
  const moduleName = moduleOfMechanism[draft.security.mechanism ?? 'GSSAPI'] ?? ''
  const loginModule = modules.length === 1 ? modules[0] : modules.find(({ module }) => module.endsWith(moduleName))
  return loginModule === undefined
    ? 'The section KafkaClient has several login modules: set sasl.mechanism to the mechanism of one of them.'
    : applyJaas(loginModuleText(loginModule), draft)
}
