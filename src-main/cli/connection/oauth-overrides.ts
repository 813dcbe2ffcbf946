// Combines the OAuth settings of a CLI command, which may come from a saved connection, a properties file and command-line options.
// It also keeps an untrusted properties file from running a program or sending a local file as a token without the user's consent.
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

/**
 * Returns the `oauth` field to spread over the earlier settings. Later settings with a token endpoint of their own replace the earlier
 * ones. Others, such as a scope or a refresh token, add to them.
 */
export function mergeOauth(earlier: Oauth, later: Oauth): { readonly oauth?: OauthSettings } {
  if (!later) return {}
  if (!earlier || later.tokenUrl !== null) return { oauth: later }
  const { tokenUrl, scope, caPem, command, extensions, audience, urlencodesHeader } = earlier
  // If the later settings choose a method of getting the token, the options of the earlier method are dropped.
  const keepsMethod = later.method === undefined
  const inherited = keepsMethod ? earlier : { audience, urlencodesHeader }
  return {
    oauth: {
      ...inherited,
      ...later,
      tokenUrl,
      scope: later.scope ?? scope,
      caPem: later.caPem ?? caPem,
      command: keepsMethod ? command : null,
      extensions: { ...extensions, ...later.extensions },
    },
  }
}

/**
 * Throws if the settings get their token by running `az` or `gcloud`, and the user has not allowed that. The user allows it by saving the
 * connection or with an environment variable. There is no prompt, because nobody could respond to one in a script or under MCP.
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
 * Throws if the settings read a token from a local file that the user has not allowed. A file is allowed if `trustedSettings` name it, or
 * if it is listed in one of the two system properties above, as in Kafka 4.
 *
 * Scripts for earlier releases set neither property. In that case, files that can only result in a JWT are tolerated: at a terminal the
 * user has to confirm them, and elsewhere this function returns a warning to print.
 */
export async function checkFilesAllowed(
  security: ConnectionSecurity,
  trustedSettings: readonly Oauth[],
  io: CommandIo,
): Promise<string | undefined> {
  if (security.mechanism !== 'OAUTHBEARER' || !security.protocol.startsWith('sasl')) return undefined
  const javaProperties = systemProperties(io.environment)
  const allowLists = [allowedUrls, allowedFiles].map(name => javaProperties.get(name) ?? '')
  // Each list also counts as a single name, because a path may contain a comma.
  const allowedNames = [...trustedSettings.flatMap(listTokenFiles), ...allowLists, ...allowLists.flatMap(list => list.split(','))]
  const toPath = (name: string) => resolve(resolveLocalPath(name.trim()))
  const files = listTokenFiles(security.oauth)
  const allowedPaths = new Set(allowedNames.map(toPath))
  if (files.every(name => allowedPaths.has(toPath(name)))) return undefined

  const fileList = files.join(',')
  const option = formatAllowOption(fileList)
  const risk = `these settings read ${files.join(' and ')} and send the result as a token`
  const message = `${risk}: allow that with KAFKA_OPTS=${shellText(option)}, or save the connection in the app and use -c`
  const hasAllowList = allowLists.some(list => list !== '')
  if (hasAllowList || !sendsOnlyJwts(security.oauth, io)) throw new CommandFailure(message)
  if (!io.isInteractive) return message
  const confirmedLists = getConfirmedFiles(io)
  const isConfirmed = confirmedLists.has(fileList) || (await confirmations(io)(`WARNING: ${risk}. Continue? (y/n)`))
  if (!isConfirmed) throw new CommandFailure(message)
  confirmedLists.add(fileList)
  return undefined
}

/** Returns the Java option that would allow these files. */
function formatAllowOption(fileList: string): string {
  const property = fileList.startsWith('file:') ? allowedUrls : allowedFiles
  const needsQuotes = /[\s']/.test(fileList)
  return `-D${property}=${needsQuotes ? `"${fileList}"` : fileList}`
}

/** Remembers confirmations, so that a command asks only once, although it reads its settings again for each of its clients. */
const getConfirmedFiles = oncePer((_io: CommandIo) => new Set<string>())

/** A JWT has three Base64 parts, and its first part starts with the encoding of `{"`. */
const jwtPattern = /^eyJ[\w-]+\.[\w-]+\.[\w-]*$/

/** Checks the content of token files, which are sent as they are. An assertion's files need no check: they give a JWT or an error. */
function sendsOnlyJwts(oauth: Oauth, io: CommandIo): boolean {
  const isAssertion = oauth?.method === 'client-assertion' || oauth?.method === 'jwt-bearer'
  const tokenFiles = listTokenFiles(oauth).filter(name => !isAssertion || name === oauth.tokenUrl)
  return tokenFiles.every(name => jwtPattern.test(decodeText(io.readFile(resolveLocalPath(name))).text.trim()))
}
