import { resolve } from 'node:path'
import { localPathOf } from '../../connections/pasted/local-file.ts'
import { shellText } from '../../contract/text/shell-text.ts'
import { type ConnectionSecurity, listTokenFiles, type OauthSettings } from '../../contract/views/app.ts'
import { CommandFailure } from '../shell/failure.ts'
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
 * Nor can a properties file make us send a local file. That needs the system properties that Kafka 4 demands too, unless the file is also
 * named by the user's `own` settings.
 */
export function checkFilesAllowed(security: ConnectionSecurity, own: readonly Oauth[], io: CommandIo): void {
  if (security.mechanism !== 'OAUTHBEARER' || !security.protocol.startsWith('sasl')) return
  const java = systemProperties(io.environment)
  const lists = [allowedUrls, allowedFiles].map(name => java.get(name) ?? '')
  const allowed = [...own.flatMap(listTokenFiles), ...lists, ...lists.flatMap(list => list.split(','))]
  const toPath = (name: string) => resolve(localPathOf(name.trim()))
  const files = listTokenFiles(security.oauth)
  const paths = new Set(allowed.map(toPath))
  if (files.every(name => paths.has(toPath(name)))) return
  const list = files.join(',')
  const option = `-D${list.startsWith('file:') ? allowedUrls : allowedFiles}=${/[\s']/.test(list) ? `"${list}"` : list}`
  throw new CommandFailure(
    `these settings read ${files.join(' and ')} and send the result as a token: allow that with KAFKA_OPTS=${shellText(option)}, or save the connection in the app and use -c`,
  )
}
