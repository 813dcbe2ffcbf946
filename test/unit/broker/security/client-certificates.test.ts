import 'reflect-metadata'
import { KeyObject, webcrypto } from 'node:crypto'
import * as x509 from '@peculiar/x509'
import { expect, it } from 'vitest'
import { tryHandshake } from '../../../../broker-core/kafka/env/node/security/trial-handshake.ts'

const dayMs = 86_400_000
const authorityExtensions = [new x509.BasicConstraintsExtension(true, undefined, true)]

interface Issued {
  readonly subject: string
  readonly signingKey: webcrypto.CryptoKey
  readonly pem: { readonly certificatePem: string; readonly keyPem: string }
}

async function issue(
  subject: string,
  issuer: Issued | undefined,
  extensions: x509.Extension[] = [],
  daysLeft = 1,
): Promise<Issued> {
  const keys = await webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign', 'verify'])
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subject ?? subject,
    notBefore: new Date(Date.now() - 9 * dayMs),
    notAfter: new Date(Date.now() + daysLeft * dayMs),
    publicKey: keys.publicKey,
    signingKey: issuer?.signingKey ?? keys.privateKey,
    extensions,
  })
  const keyPem = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString()
  return { subject, signingKey: keys.privateKey, pem: { certificatePem: certificate.toString('pem'), keyPem } }
}

it('SEC-08: a listener gives the real reason for refusing a client certificate', async () => {
  const trusted = await issue('CN=trusted', undefined, authorityExtensions)
  const expired = await issue('CN=expired', undefined, authorityExtensions, -1)
  const foreign = await issue('CN=foreign', undefined, authorityExtensions)
  const caPem = `${trusted.pem.certificatePem}\n${expired.pem.certificatePem}`
  const identity = { ...(await issue('CN=broker', trusted)).pem, caPem }
  const reasonFor = async (issuer: Issued | undefined, ...extensions: x509.Extension[]) =>
    await tryHandshake(
      { identity, clientCertificates: 'required', versions: [], ciphers: [] },
      { ...(await issue('CN=app', issuer, extensions)).pem, caPem },
    )

  expect(await reasonFor(trusted)).toBeUndefined()
  expect(await reasonFor(foreign)).toContain('its authority CN=foreign is not in the trust store')
  expect(await reasonFor(undefined)).toContain('it is self-signed')
  expect(await reasonFor(expired)).toContain('issued by an authority that has expired')
  const serverOnly = new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth])
  expect(await reasonFor(trusted, serverOnly)).toContain('may not be used for client authentication')
  const unknownCritical = new x509.Extension('1.2.3.4', true, Uint8Array.of(5, 0))
  expect(await reasonFor(trusted, unknownCritical)).toMatch(/CN=app failed verification \(\w+\)$/)
})
