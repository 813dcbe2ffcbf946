import { mkdirSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { jaasQuoted } from '../../../broker-core/kafka/model/jaas.ts'
import type { ListenerOptions } from './listener-options.ts'
import { jksTrustStore, pkcs12TrustStore } from './trust-stores.ts'

export interface ClusterUser {
  readonly name: string
  readonly password: string
}

/** Java's usual password. The trust stores hold no secret. */
const storePassword = 'changeit'

interface ClientFiles {
  readonly folder: string
  readonly bootstrap: string
  readonly listener: ListenerOptions
  /** The certificate of the cluster's CA. */
  readonly authorityPem: string
  readonly application: ClusterUser
  readonly administrator: ClusterUser
  readonly nowMs: number
}

/**
 * Writes what applications need to connect: the CA certificate in three formats, and ready-to-use client properties. The files are
 * readable only by their owner, because the properties contain passwords.
 */
export async function writeClientFiles(files: ClientFiles): Promise<void> {
  const { administrator, application, authorityPem, folder } = files
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const write = (name: string, content: string | Buffer) => writeFileSync(join(folder, name), content, { mode: 0o600 })
  write('ca.pem', authorityPem)
  write('truststore.p12', await pkcs12TrustStore(authorityPem, storePassword))
  write('truststore.jks', jksTrustStore(authorityPem, storePassword, files.nowMs))
  write('java.properties', javaProperties(files, application))
  write('librdkafka.properties', librdkafkaProperties(files, application))
  write('admin.java.properties', javaProperties(files, administrator))
  write('admin.librdkafka.properties', librdkafkaProperties(files, administrator))
}

/** Java and librdkafka accept forward slashes on every system, so these files look the same everywhere. */
const toPortablePath = ({ folder }: ClientFiles, name: string): string => join(folder, name).replaceAll(sep, '/')

const formatProperties = (settings: Readonly<Record<string, string>>, escape = (value: string) => value): string =>
  Object.entries(settings)
    .map(([name, value]) => `${name}=${escape(value)}\n`)
    .join('')

/** Java reads properties files as ISO 8859-1, and treats a backslash as an escape character. */
const escapeForJava = (text: string): string =>
  text.replaceAll('\\', '\\\\').replaceAll(/[^ -~]/g, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)

export const javaLines = (settings: Readonly<Record<string, string>>): string => formatProperties(settings, escapeForJava)

function javaProperties(files: ClientFiles, { name, password }: ClusterUser): string {
  const { protocol, mechanism } = files.listener
  const loginModule = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  const trustStore = {
    'ssl.truststore.type': 'PKCS12',
    'ssl.truststore.location': toPortablePath(files, 'truststore.p12'),
    'ssl.truststore.password': storePassword,
  }
  return javaLines({
    'bootstrap.servers': files.bootstrap,
    'security.protocol': protocol,
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `org.apache.kafka.common.security.${loginModule} required username="${name}" password=${jaasQuoted(password)};`,
    ...(protocol === 'SASL_SSL' ? trustStore : {}),
  })
}

const librdkafkaProperties = (files: ClientFiles, { name, password }: ClusterUser): string =>
  formatProperties({
    'bootstrap.servers': files.bootstrap,
    'security.protocol': files.listener.protocol,
    'sasl.mechanisms': files.listener.mechanism,
    'sasl.username': name,
    'sasl.password': password,
    ...(files.listener.protocol === 'SASL_SSL' ? { 'ssl.ca.location': toPortablePath(files, 'ca.pem') } : {}),
  })
