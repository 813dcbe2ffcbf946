// Creates the certificate authority (CA) of the local cluster, and issues the brokers' TLS certificates with it.
import { createPrivateKey, KeyObject, randomBytes, webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import type { Extension, JsonGeneralName } from '@peculiar/x509'
import { dayMs } from '../../shared/time/time-units.ts'

export interface KeyAndCertificate {
  readonly keyPem: string
  readonly certificatePem: string
}

const authorityLifeMs = 3650 * dayMs
/** Apple's systems reject server certificates that are valid for more than 825 days. */
export const serverLifeMs = 800 * dayMs

const authorityName = 'Brokerbench local authority'

/** Every client supports this curve. An RSA key takes up to a second to generate, and makes each handshake slower. */
const p256 = { name: 'ECDSA', namedCurve: 'P-256' }
const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }

/** Loaded lazily, because most starts need no new certificate. The library requires the polyfill to be loaded first. */
async function loadX509() {
  await import('reflect-metadata')
  return await import('@peculiar/x509')
}

export async function newAuthority(nowMs: number): Promise<KeyAndCertificate> {
  const { BasicConstraintsExtension, KeyUsageFlags, KeyUsagesExtension } = await loadX509()
  const extensions = [
    new BasicConstraintsExtension(/* ca */ true, /* pathLength */ undefined, /* critical */ true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, /* critical */ true),
  ]
  return await issue({ commonName: authorityName, nowMs, lifeMs: authorityLifeMs, extensions, authority: undefined })
}

/** Issues a broker certificate for these host names and addresses. */
export async function newServerCertificate(
  authority: KeyAndCertificate,
  names: readonly string[],
  nowMs: number,
): Promise<KeyAndCertificate> {
  const x509 = await loadX509()
  const extensions = [
    new x509.BasicConstraintsExtension(/* ca */ false),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, /* critical */ true),
    new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
    new x509.SubjectAlternativeNameExtension(
      names.map((value): JsonGeneralName => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
    ),
  ]
  return await issue({ commonName: names[0] ?? 'localhost', nowMs, lifeMs: serverLifeMs, extensions, authority })
}

interface CertificateRequest {
  readonly commonName: string
  readonly nowMs: number
  readonly lifeMs: number
  readonly extensions: readonly Extension[]
  /** Undefined for a self-signed certificate. */
  readonly authority: KeyAndCertificate | undefined
}

/** Generates a key and its certificate (RFC 5280). */
async function issue({ authority, commonName, extensions, lifeMs, nowMs }: CertificateRequest): Promise<KeyAndCertificate> {
  const x509 = await loadX509()
  const { privateKey, publicKey } = await webcrypto.subtle.generateKey(p256, /* extractable */ true, ['sign', 'verify'])
  const subject = new x509.Name([{ CN: [commonName] }])
  const issuer = authority && new x509.X509Certificate(authority.certificatePem)
  const certificate = await x509.X509CertificateGenerator.create({
    // The serial number must be positive, without a leading zero.
    serialNumber: `7f${randomBytes(16).toString('hex')}`,
    // Backdated by a day, for clients whose clock is behind.
    notBefore: new Date(nowMs - dayMs),
    notAfter: new Date(nowMs + lifeMs),
    subject,
    issuer: issuer?.subjectName ?? subject,
    publicKey,
    signingKey: authority === undefined ? privateKey : await importSigningKey(authority),
    extensions: [
      ...extensions,
      // Python's strict verification requires both.
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer?.publicKey ?? publicKey),
    ],
  })
  return {
    keyPem: KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
    certificatePem: `${certificate.toString('pem')}\n`,
  }
}

/** Imports a CA's private key for signing. It is a P-256 key, or an RSA key if an early release created the CA. */
function importSigningKey({ keyPem }: KeyAndCertificate): Promise<webcrypto.CryptoKey> {
  const key = createPrivateKey(keyPem)
  const algorithm = key.asymmetricKeyType === 'rsa' ? rsa : p256
  return webcrypto.subtle.importKey('pkcs8', key.export({ type: 'pkcs8', format: 'der' }), algorithm, /* extractable */ false, [
    'sign',
  ])
}
