// Loads and checks the key store and the trust store of a TLS listener, from Kafka's `ssl.*` properties.
import { DiskError } from '../../kafka/env/disk.ts'
import type { Env } from '../../kafka/env/env.ts'
import { KeyStoreProblem, type StoreContents } from '../../kafka/env/key-stores.ts'
import type { ListenerTls, ServerIdentity } from '../../kafka/env/network.ts'
import { readWhole } from '../../kafka/env/whole-file.ts'
import { listItemsOf } from '../../kafka/model/config-value.ts'
import { ConfigError } from '../config/config-error.ts'
import type { ListenerSettings } from '../config/listener-settings.ts'

/** The effective value of a property for one listener. */
type PropertyLookup = (property: string) => string | null
export type CertificateEnv = Pick<Env, 'disk' | 'keyStores'>

/** The key store and trust store of one listener, as PEM. A node that only connects to the listener may lack the key. */
export type Stores = Partial<ServerIdentity>

/** Rejects with ConfigError, which names the property and the file. */
export async function loadStores(setting: PropertyLookup, env: CertificateEnv): Promise<Stores> {
  const identity = await loadKeyAndCertificate(setting, env)
  const caPem = await loadTrustedCertificates(setting, env)
  return { ...identity, ...(caPem === undefined ? {} : { caPem }) }
}

/** Throws ConfigError without a key. */
export function serverIdentity(stores: Stores): ServerIdentity {
  const { certificatePem, keyPem } = stores
  if (certificatePem === undefined || keyPem === undefined)
    throw new ConfigError('ssl.keystore.location is missing: a listener with TLS needs a certificate and its key')
  return { ...stores, certificatePem, keyPem }
}

/**
 * Throws ConfigError if `ssl.keystore.type` or `ssl.truststore.type` doesn't match the store. This broker detects the format from the
 * content and could load it anyway, but Kafka rejects such a config change. As in Java, JKS and PKCS12 are interchangeable.
 */
export function checkStoreTypes(settings: ListenerSettings, env: CertificateEnv): void {
  for (const store of ['ssl.keystore', 'ssl.truststore'] as const) {
    // The property's name as it was set, which may have a listener prefix. Undefined if the type is the default.
    const propertyName = settings.source(`${store}.type`)
    if (propertyName === undefined) continue
    const type = settings.value(`${store}.type`)?.trim().toUpperCase() ?? ''
    if (!['JKS', 'PKCS12', 'PEM'].includes(type)) throw new ConfigError(`${propertyName} must be JKS, PKCS12 or PEM`)
    const bytes = readStoreBytes(store, settings.value, env)
    if (bytes === undefined) continue
    const isPem = new TextDecoder().decode(bytes).includes('-----BEGIN')
    const isMismatch = type === 'PEM' ? isBinaryStore(bytes) : isPem
    if (isMismatch)
      throw new ConfigError(
        `${describeStore(store, settings.value)}: it is ${isPem ? '' : 'not '}in PEM format, but ${propertyName} is ${type}`,
      )
  }
}

/** The first bytes of JKS and of PKCS12. */
const binaryStoreStarts = [[0xfe, 0xed], [0x30]]
const isBinaryStore = (bytes: Uint8Array): boolean =>
  binaryStoreStarts.some(start => start.every((byte, at) => bytes[at] === byte))

/** Reads a listener's TLS settings other than its certificate. */
export function tlsRules(setting: PropertyLookup): Pick<ListenerTls, 'clientCertificates' | 'versions' | 'ciphers'> {
  const clientAuth = setting('ssl.client.auth')
  return {
    clientCertificates: clientAuth === 'required' || clientAuth === 'requested' ? clientAuth : 'none',
    versions: listItemsOf(setting('ssl.enabled.protocols') ?? ''),
    ciphers: listItemsOf(setting('ssl.cipher.suites') ?? ''),
  }
}

async function loadKeyAndCertificate(setting: PropertyLookup, env: CertificateEnv) {
  const contents = await readStore('ssl.keystore', setting, env)
  if (contents === undefined) return undefined
  const { chain, keyPem } = contents
  if (keyPem === null || chain.length === 0)
    throw new ConfigError(
      `${describeStore('ssl.keystore', setting)}: it needs a private key and the certificate that belongs to it`,
    )
  const certificatePem = chain.join('')
  try {
    env.keyStores.checkKey(certificatePem, keyPem)
  } catch (error) {
    throw toConfigError('ssl.keystore', setting, error)
  }
  return { certificatePem, keyPem }
}

async function loadTrustedCertificates(setting: PropertyLookup, env: CertificateEnv): Promise<string | undefined> {
  const contents = await readStore('ssl.truststore', setting, env)
  if (contents === undefined) return undefined
  const certificates = [...contents.trusted, ...contents.chain]
  if (certificates.length === 0) throw new ConfigError(`${describeStore('ssl.truststore', setting)}: it has no certificate`)
  return certificates.join('')
}

type Store = 'ssl.keystore' | 'ssl.truststore'

/** Names the store in an error message, with its path if it is a file. */
const describeStore = (store: Store, setting: PropertyLookup): string => {
  const location = setting(`${store}.location`)
  return location ? `${store}.location ${location}` : store
}

/** These properties hold PEM text directly, and take precedence over a file. */
const inlineProperties: Readonly<Record<Store, readonly string[]>> = {
  'ssl.keystore': ['ssl.keystore.certificate.chain', 'ssl.keystore.key'],
  'ssl.truststore': ['ssl.truststore.certificates'],
}

/** A mistyped path may name a log segment, which must not be read into memory. */
const storeBytesMax = 16 * 1024 * 1024

function readStoreBytes(store: Store, setting: PropertyLookup, { disk }: CertificateEnv): Uint8Array | undefined {
  const inline = inlineProperties[store].map(property => setting(property)).filter(text => text)
  if (inline.length > 0) return new TextEncoder().encode(inline.join('\n'))
  const location = setting(`${store}.location`)
  if (!location) return undefined
  if (disk.isDirectory(location)) throw new KeyStoreProblem('it is a directory')
  if (disk.sizeOf(location) > storeBytesMax) throw new KeyStoreProblem('the file is too large for a key store or trust store')
  return readWhole(location, disk)
}

async function readStore(store: Store, setting: PropertyLookup, env: CertificateEnv): Promise<StoreContents | undefined> {
  try {
    const bytes = readStoreBytes(store, setting, env)
    return bytes && (await env.keyStores.read(bytes, setting(`${store}.password`), setting('ssl.key.password')))
  } catch (error) {
    throw toConfigError(store, setting, error)
  }
}

/** Converts every error, because parsers throw their own for some damaged files, and bad input must not stop a running broker. */
function toConfigError(store: Store, setting: PropertyLookup, error: unknown): ConfigError {
  return new ConfigError(
    `${describeStore(store, setting)}: ${error instanceof DiskError ? error.kind : (error as Error).message}`,
  )
}
