// Reads a pasted text that is not a configuration, but only says where the cluster is: either a list of bootstrap addresses, such as
// `["a:9092", "b:9092"]`, or the connection string of Azure Event Hubs. Each reader returns undefined for any other text.
import type { Setting } from '../connection-draft.ts'

/** `Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=…`, optionally in quotes. */
const eventHubsString = /^\s*["']?(?<connectionString>Endpoint=sb:\/\/(?<host>[^/;\s]+)\/?;[^\s"']+)["']?\s*$/i

/** Event Hubs accepts the connection string of a shared access policy as a PLAIN password. */
export function readEventHubsString(text: string): Setting[] | undefined {
  const { connectionString, host } = eventHubsString.exec(text)?.groups ?? {}
  if (connectionString === undefined || host === undefined) return undefined
  return [
    { name: 'bootstrap.servers', value: host.includes(':') ? host : `${host}:9093` },
    { name: 'security.protocol', value: 'SASL_SSL' },
    { name: 'sasl.mechanism', value: 'PLAIN' },
    { name: 'sasl.username', value: '$ConnectionString' },
    { name: 'sasl.password', value: connectionString },
  ]
}

const protocolPrefix = /[A-Za-z][\w+-]*:\/\//
const bracketedIpv6 = /\[[0-9A-Fa-f:.]+\]/
const bracketedIpv6CharactersMax = 42
const hostName = /[^\s:,/='"[\]{}()]+/
const portSuffix = /:\d{1,5}/
/** A host with an optional protocol, port and final slash, such as `SSL://broker:9093` or `[::1]`. */
const address = new RegExp(
  `^(?:${protocolPrefix.source})?(?:${bracketedIpv6.source}|${hostName.source})(?:${portSuffix.source})?/?$`,
)
const portOrProtocol = /:\d+\/?$|:\/\//

/** Returns the addresses, separated by commas, if the text has nothing else. */
export function readAddressList(text: string): string | undefined {
  const words = splitList(text)
  if (words.length === 0 || !words.every(word => address.test(word))) return undefined
  // A single word is a host name, but several words may be prose.
  return words.length === 1 || words.every(word => portOrProtocol.test(word)) ? words.join(',') : undefined
}

/** Splits a list such as `["a:9092", "b:9092"]` into its items. An IPv6 address keeps its brackets. */
function splitList(text: string): string[] {
  const isNearIpv6 = (offset: number): boolean => bracketedIpv6.test(text.slice(offset, offset + bracketedIpv6CharactersMax))
  // Quotes and opening brackets become spaces, unless an IPv6 address such as `[::1]` starts at or shortly after them.
  const unquoted = text.replace(/["'[]/g, (character, offset: number) => (isNearIpv6(offset) ? character : ' '))
  const items = unquoted.split(/[\s,;]+/).map(removeClosingBracketOfList)
  return items.filter(item => item !== '')
}

function removeClosingBracketOfList(item: string): string {
  const isIpv6 = item.startsWith('[') || item.includes('://[')
  return isIpv6 ? item : item.replace(/\]$/, '')
}
