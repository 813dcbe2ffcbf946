import { resolve } from 'node:path'
import { oncePer } from '../../base/once.ts'
import { resolveLocalPath } from '../../connections/pasted/local-file.ts'
import { decodeText } from '../../shared/text/decode-text.ts'
import { shellText } from '../../shared/text/shell-text.ts'
import { type ConnectionSecurity, listTokenFiles, type OauthSettings } from '../../contract/views/app.ts'
import { CommandFailure } from '../shell/failure.ts'
import { confirmations } from '../shell/input-lines.ts'
import type { CommandIo } from '../shell/io.ts'
import { systemProperties } from '../shell/java-compat.ts'

type Oauth = ConnectionSecurity['oauth']

/** Later settings with an endpoint of their own replace the earlier ones. Others, such as a scope or a refresh token, add to them. */
export function mergeOauth(earlier: Oauth, later: Oauth): { readonly oauth?: OauthSettings } {
  if (!later) return {}
  if (!earlier || later.tokenUrl !== null) return { oauth: later }
  const { tokenUrl, scope, caPem, command, extensions, audience, urlencodesHeader } = earlier
  const kept = later.method === undefined ? earlier : { audience, urlencodesHeader }
  return {
    oauth: {
      ...kept,
      ...later,
      tokenUrl,
      scope: later.scope ?? scope,
      caPem: later.caPem ?? caPem,
      command: later.method === undefined ? command : null,
      extensions: { ...extensions, ...later.extensions },
    },
  }
}

/**
 * A properties file may come from anywhere, so it cannot make us run a cloud CLI by itself. The user confirms that by saving the connection
 * or with a variable, which also works in scripts and under MCP, where nobody could respond to a prompt.
 */
export function checkCommandAllowed(
  security: ConnectionSecurity,
  saved: ConnectionSecurity | null | undefined,
  io: CommandIo,
): void {
  const program = security.oauth?.method
  if (security.mechanism !== 'OAUTHBEARER' || (program !== 'az' && program !== 'gcloud')) return
  const allowed = (io.environment('BROKERBENCH_ALLOW_COMMANDS') ?? '').split(',').map(name => name.trim())
  if (saved?.oauth?.method === program || allowed.includes(program)) return
  throw new CommandFailure(
    `these settings get their token by running ${program}: allow that with BROKERBENCH_ALLOW_COMMANDS=${program}, or save the connection in the app and use -c`,
  )
}

const allowedUrls = 'org.apache.kafka.sasl.oauthbearer.allowed.urls'
const allowedFiles = 'org.apache.kafka.sasl.oauthbearer.allowed.files'

/**
 * A properties file must not make us send just any local file. That needs the system properties that Kafka 4 demands too, unless the file is also
 * named by the user's `own` settings. Scripts for earlier releases have neither, so a JWT or a signing key only needs a confirmation at
 * a terminal, and elsewhere gets the returned warning.
 */
export async function checkFilesAllowed(
  security: ConnectionSecurity,
  own: readonly Oauth[],
  io: CommandIo,
): Promise<string | undefined> {
  if (security.mechanism !== 'OAUTHBEARER' || !security.protocol.startsWith('sasl')) return undefined
  const java = systemProperties(io.environment)
  const lists = [allowedUrls, allowedFiles].map(name => java.get(name) ?? '')
  const allowed = [...own.flatMap(listTokenFiles), ...lists, ...lists.flatMap(list => list.split(','))]
  const toPath = (name: string) => resolve(resolveLocalPath(name.trim()))
  const files = listTokenFiles(security.oauth)
  const paths = new Set(allowed.map(toPath))
  if (files.every(name => paths.has(toPath(name)))) return undefined
  const list = files.join(',')
  const option = `-D${list.startsWith('file:') ? allowedUrls : allowedFiles}=${/[\s']/.test(list) ? `"${list}"` : list}`
  const risk = `these settings read ${files.join(' and ')} and send the result as a token`
  const message = `${risk}: allow that with KAFKA_OPTS=${shellText(option)}, or save the connection in the app and use -c`
  if (lists.some(list => list !== '') || !sendsOnlyJwts(security.oauth, io)) throw new CommandFailure(message)
  if (!io.isInteractive) return message
  const confirmed = getConfirmedFiles(io)
  if (!confirmed.has(list) && !(await confirmations(io)(`WARNING: ${risk}. Continue? (y/n)`))) throw new CommandFailure(message)
  confirmed.add(list)
  return undefined
}

/** A command reads its settings for each of its clients. */
const getConfirmedFiles = oncePer((_io: CommandIo) => new Set<string>())

/** Token files are sent as they are. The files of an assertion always result in a JWT, or in an error. */
function sendsOnlyJwts(oauth: Oauth, io: CommandIo): boolean {
  const isAssertion = oauth?.method === 'client-assertion' || oauth?.method === 'jwt-bearer'
  const tokenFiles = listTokenFiles(oauth).filter(name => !isAssertion || name === oauth.tokenUrl)
  return tokenFiles.every(name => /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/.test(decodeText(io.readFile(resolveLocalPath(name))).text.trim()))
}
