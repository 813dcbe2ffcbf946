// Handlers for the settings that name the brokers and the security protocol. A handler writes one pasted value into the draft of
// the connection, and returns an error message if the value cannot be used. Example: `bootstrap.servers=SSL://a,b:9093` sets the
// addresses `a:9092` and `b:9093`, and the protocol `tls`.
import type { RecognizedSettings, SettingHandler } from './connection-draft.ts'
import { readConstantName } from './security/sasl-settings.ts'

type Protocol = NonNullable<RecognizedSettings['security']['protocol']>

const protocols: ReadonlyMap<string, Protocol> = new Map([
  ['PLAINTEXT', 'plaintext'],
  ['SSL', 'tls'],
  ['SASLPLAINTEXT', 'sasl-plaintext'],
  ['SASLSSL', 'sasl-tls'],
])

/** Accepts any spelling, such as `SASL_SSL` or `SecurityProtocol.SaslSsl`. */
const parseProtocol = (text: string): Protocol | undefined => protocols.get(readConstantName(text).replace(/[^A-Z]/g, ''))

const addressWithScheme = /^(?:(?<scheme>[A-Za-z][\w+-]*):\/\/)?(?<endpoint>.*?)\/?$/
const hostAndPort = /^(?:\[[0-9A-Fa-f:.]+\]|[^\s:,/@=[\]]+):\d{1,5}$/

/** An address may start with a protocol, as in `listeners`. Returns undefined if the rest is not `host:port`. */
function parseAddress(text: string): { readonly endpoint: string; readonly protocol: Protocol | undefined } | undefined {
  const { scheme = '', endpoint: typedEndpoint = '' } = addressWithScheme.exec(text)?.groups ?? {}
  const endpoint = addDefaultHostOrPort(typedEndpoint)
  if (!hostAndPort.test(endpoint)) return undefined
  return { endpoint, protocol: scheme.toLowerCase() === 'kafka+ssl' ? 'tls' : parseProtocol(scheme) }
}

function addDefaultHostOrPort(endpoint: string): string {
  if (!endpoint.includes(':')) return `${endpoint}:9092`
  return /^:\d+$/.test(endpoint) ? `localhost${endpoint}` : endpoint
}

const applyBootstrap: SettingHandler = (value, draft, { name }) => {
  const addresses = value.split(/[\s,;]+/).filter(part => part !== '')
  if (addresses.length === 0) return `${name} is empty.`
  const endpoints: string[] = []
  for (const address of addresses) {
    const parsed = parseAddress(address)
    if (parsed === undefined) {
      // A password in the value may contain any separator, so the message must not quote any piece of such a value.
      const mayHavePassword = /[@=]/.test(value)
      const subject = mayHavePassword ? name : `${name}: “${address}”`
      return `${subject} does not look like host:port.`
    }
    if (parsed.protocol !== undefined) draft.security.protocol ??= parsed.protocol
    endpoints.push(parsed.endpoint)
  }
  draft.bootstrap = endpoints
  return undefined
}

const applyProtocol: SettingHandler = (value, { security }) => {
  const protocol = parseProtocol(value)
  if (protocol === undefined) return `Unknown security protocol ${value}: use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.`
  security.protocol = protocol
  return undefined
}

/**
 * Creates the handler for one address field in the output of `aws kafka get-bootstrap-brokers`. The field's name implies the
 * security protocol. The output may have several such fields, and the first one is used.
 */
const createMskHandler =
  (protocol: Protocol, mechanism?: 'AWS_MSK_IAM' | 'SCRAM-SHA-512'): SettingHandler =>
  (value, draft, setting) => {
    if (draft.bootstrap !== undefined) return undefined
    draft.security.protocol = protocol
    if (mechanism !== undefined) draft.security.mechanism = mechanism
    return applyBootstrap(value, draft, setting)
  }

export const addressSettings: Readonly<Record<string, SettingHandler>> = {
  'bootstrap.servers': applyBootstrap,
  'bootstrap.server': applyBootstrap,
  bootstrap: applyBootstrap,
  'metadata.broker.list': applyBootstrap,
  'broker.list': applyBootstrap,
  brokers: applyBootstrap,
  'kafka.broker': applyBootstrap,
  'kafka.hosts': applyBootstrap,
  'kafka.address': applyBootstrap,
  'kafka.addresses': applyBootstrap,
  'kafka.servers': applyBootstrap,
  'kafka.url': applyBootstrap,
  'bootstrap.broker.string': createMskHandler('plaintext'),
  'bootstrap.broker.string.tls': createMskHandler('tls'),
  'bootstrap.broker.string.public.tls': createMskHandler('tls'),
  'bootstrap.broker.string.sasl.iam': createMskHandler('sasl-tls', 'AWS_MSK_IAM'),
  'bootstrap.broker.string.public.sasl.iam': createMskHandler('sasl-tls', 'AWS_MSK_IAM'),
  'bootstrap.broker.string.sasl.scram': createMskHandler('sasl-tls', 'SCRAM-SHA-512'),
  'bootstrap.broker.string.public.sasl.scram': createMskHandler('sasl-tls', 'SCRAM-SHA-512'),
  'security.protocol': applyProtocol,
  'command.config': value => `The command reads more settings from the file ${value}: paste its contents as well.`,
}
