// Java clients take their login from two places beside their properties: a JAAS file, and the JVM's -D options.
import { JaasError, type JaasSections, loginModuleText, parseJaasFile } from '../../../broker-core/kafka/model/jaas.ts'
import { toFailure } from '../../base/failures.ts'
import { decodeText } from '../../shared/text/decode-text.ts'
import {
  blankOut,
  type ConnectionDraft,
  createLineFinder,
  type Setting,
  type SettingHandler,
  storing,
} from './connection-draft.ts'
import { applyJaas } from './sasl-settings.ts'

const blockComment = String.raw`\/\*(?:[^*]|\*(?!\/))*(?:\*\/|(?![\s\S]))`
const sectionBody = String.raw`(?:"(?:[^"\\\n]|\\.)*"|${blockComment}|\/\/[^\n]*\n|\/(?![*/])|[^"{}/])*`
/** A comment or a section, at the start of a line or after another one. The group is the section's name. */
const jaasPart = new RegExp(String.raw`(?:^|(?<=\};|\*\/))[ \t]*(?:${blockComment}|([\w.-]+)\s*\{${sectionBody}\}[ \t]*;?)`, 'gm')
const gap = String.raw`(?:\s|${blockComment}|\/\/[^\n]*\n)*`
/** Distinguishes JAAS, also in a comment, from the other blocks in braces that a text may have. */
const jaasStart = new RegExp(String.raw`\bKafkaClient\s*\{|\{${gap}[\w.$]+\s+(?:required|requisite|sufficient|optional)\b`)
const systemProperty = /-D(java\.security\.(?:auth\.login\.config|krb5\.conf))==?["']?([^\s"']+)/g
/** `KAFKA_OPTS="-D…"` on a line of its own, which says nothing about the format of the other lines. */
const optionsLine = /^[ \t]*(?:(?:export|set)[ \t]+)?(?:[A-Z_]+=)?["']?-D[^\s"']+(?:[ \t]+-[DX][^\s"']+)*["']?[ \t]*$/gm

/** Takes JAAS sections and -D options out of a text, because they are often pasted together with settings of another format. */
export function extractJavaOptions(text: string): { readonly settings: readonly Setting[]; readonly rest: string } {
  const findLine = createLineFinder(text)
  const parts = /KafkaClient|LoginModule/.test(text) ? [...text.matchAll(jaasPart)].filter(([part]) => jaasStart.test(part)) : []
  const sections = parts.filter(([, name]) => name === 'KafkaClient')
  const value = sections.map(([section]) => section.replace(/;?$/, ';')).join('\n')
  const section = sections
    .slice(0, 1)
    .map(({ index }) => ({ name: 'jaas.section', value, line: findLine(index), isVerbatim: true }))
  const options = [...text.matchAll(systemProperty)].map(({ 1: name = '', 2: path = '', index }) => ({
    name,
    value: path,
    line: findLine(index),
  }))
  const blankJaas = (part: string, name?: string): string => (name === undefined || jaasStart.test(part) ? blankOut(part) : part)
  const rest = parts.length === 0 ? text : text.replace(jaasPart, blankJaas)
  return {
    settings: [...section, ...options],
    rest: section.length + options.length === 0 ? rest : rest.replace(optionsLine, ''),
  }
}

export const javaOptionSettings: Readonly<Record<string, SettingHandler>> = {
  'java.security.auth.login.config': storing((draft, value) => (draft.jaasFile = value)),
  'jaas.section': storing((draft, value) => (draft.jaasSection = value)),
}

/** Applies the section KafkaClient that was pasted, or else that of the JAAS file. As in Kafka, `sasl.jaas.config` takes precedence. */
export async function readJaasFile(draft: ConnectionDraft, readFile: (path: string) => Promise<Uint8Array>): Promise<void> {
  const { jaasFile, jaasSection: pasted, hasLoginModule, problems } = draft
  if (hasLoginModule === true) return
  try {
    const text = pasted ?? (jaasFile === undefined ? undefined : decodeText(await readFile(jaasFile)).text)
    const problem = text === undefined ? undefined : applyClientSection(parseJaasFile(text), draft)
    if (problem !== undefined) problems.push(problem)
  } catch (error) {
    const subject = pasted === undefined ? `The JAAS file ${jaasFile}` : 'The section KafkaClient'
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

/** Of several login modules, the mechanism selects one. Kafka's default mechanism is GSSAPI. */
function applyClientSection(sections: JaasSections, draft: ConnectionDraft): string | undefined {
  const modules = sections.get('KafkaClient') ?? []
  if (modules.length === 0) return 'The JAAS settings have no login module in a section KafkaClient.'
  const needed = moduleOfMechanism[draft.security.mechanism ?? 'GSSAPI'] ?? ''
  const login = modules.length === 1 ? modules[0] : modules.find(({ module }) => module.endsWith(needed))
  return login === undefined
    ? 'The section KafkaClient has several login modules: set sasl.mechanism to the mechanism of one of them.'
    : applyJaas(loginModuleText(login), draft)
}
