import { createPrivateKey, X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { type TlsProperties, tlsOf } from '../../../broker-core/client/node/tls-properties.ts'
import { Admin, propertiesFromFile } from '../../../src-main/library/client/index.ts'

const fixture = (name: string) => fileURLToPath(new URL(`../../fixtures/${name}`, import.meta.url))
const pem = (name: string) => readFileSync(fixture(`tls/${name}.pem`), 'utf8')
const root = pem('root-certificate')

it.each<TlsProperties>([
  { 'ssl.truststore.certificates': root.replaceAll('\n', ' ') },
  { 'ssl.ca.pem': root },
  { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': fixture('tls/root-certificate.pem') },
  { 'ssl.ca.location': fixture('tls/root-certificate.pem') },
  { 'ssl.truststore.location': fixture('key-stores/trust.jks') },
  { 'ssl.truststore.location': fixture('key-stores/trust-java.p12'), 'ssl.truststore.password': 'changeit' },
])('trusts the authority in form %#', async given => {
  expect(await tlsOf(given)()).toEqual({ caPem: root })
})

it.each<TlsProperties>([
  { 'ssl.keystore.certificate.chain': pem('client-certificate'), 'ssl.keystore.key': pem('client-key') },
  { 'ssl.certificate.location': fixture('tls/client-certificate.pem'), 'ssl.key.location': fixture('tls/client-key.pem') },
  { 'ssl.keystore.location': fixture('key-stores/client.p12'), 'ssl.keystore.password': 'changeit' },
  { 'ssl.keystore.location': fixture('key-stores/rsa.jks'), 'ssl.keystore.password': 'changeit' },
])('has a certificate with its key from form %#', async given => {
  const { certificatePem = '', keyPem = '' } = await tlsOf(given)()
  expect(new X509Certificate(certificatePem).checkPrivateKey(createPrivateKey(keyPem))).toBe(true)
})

it.each([
  ['https', {}],
  ['', { takesAnyName: true }],
  ['none', { takesAnyName: true }],
] as const)('checks the host name unless the identification algorithm "%s" turns that off', async (algorithm, options) => {
  expect(await tlsOf({ 'ssl.endpoint.identification.algorithm': algorithm })()).toEqual(options)
})

it.each<[TlsProperties, RegExp]>([
  [{ 'ssl.truststore.location': 'missing.pem' }, /ssl.truststore.location: there is no file missing.pem/],
  [{ 'ssl.keystore.location': fixture('key-stores/client.p12'), 'ssl.keystore.password': 'x' }, /client.p12\): wrong password/],
  [{ 'ssl.keystore.location': fixture('key-stores/trust.jks') }, /trust.jks\): it contains no private key/],
  [{ 'ssl.keystore.key': pem('client-key') }, /needs both its certificate and its private key/],
])('refuses form %# before it connects, and says why', async (given, message) => {
  const use = async () =>
    await new Admin({ 'bootstrap.servers': '127.0.0.1:1', 'security.protocol': 'SSL', ...given }).listTopics()
  await expect(use()).rejects.toMatchObject({
    name: 'KafkaClientError',
    code: 'INVALID_CONFIG',
    message: expect.stringMatching(message),
  })
})

it.each(['utf8', 'utf16le'] as const)('reads a properties file in %s, and rejects one in Latin-1', encoding => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'client.properties')
  writeFileSync(path, '\uFEFF# Staging\r\nbootstrap.servers = a:1 \r\nssl.ca.location=/Zoë M/ca.pem\r\n', encoding)
  expect(propertiesFromFile(path)).toEqual({ 'bootstrap.servers': 'a:1', 'ssl.ca.location': '/Zoë M/ca.pem' })
  writeFileSync(path, '\nssl.ca.location=/Zoë M/ca.pem', 'latin1')
  expect(() => propertiesFromFile(path)).toThrow('client.properties: line 2 is not valid UTF-8. Save the file as UTF-8.')
})
