import { constants, createHmac, generateKeyPairSync, sign, type KeyObject } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TlsOptions } from '../../../../broker-core/kafka/env/network.ts'
import type { PasswordCredentials, SaslCredentials } from '../../../../broker-core/kafka/wire/sasl-client.ts'

/** What a client shows. */
export interface Credential {
  readonly sasl?: SaslCredentials
  readonly tls?: Pick<TlsOptions, 'certificatePem' | 'keyPem'>
}
export type Credentials = Readonly<Record<string, Credential>>

/** Made by test/interop/java/sign-in/make-certificates.mjs. */
export const { key: keyPem, certificates: pems } = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../../fixtures/sign-in/certificates.json'), 'utf8'),
) as { readonly key: string; readonly certificates: Readonly<Record<string, string>> }

const showing = (...names: readonly string[]): Credential => ({
  tls: { keyPem, certificatePem: names.map(name => pems[name]).join('') },
})
const named = (...names: readonly string[]): Credentials => Object.fromEntries(names.map(name => [name, showing(name)]))

export const subjects = named('service', 'admin', 'short', 'uncommon attributes', 'domain', 'signs', 'umlauts')
export const issuers: Credentials = {
  'no certificate': {},
  ...named('short', 'of the team', 'of another authority', 'for servers only'),
  'of the team, with its chain': showing('of the team', 'team'),
}

const user = (mechanism: PasswordCredentials['mechanism'], username: string, password = `${username}-secret`): Credential => ({
  sasl: { mechanism, username, password },
})

export const scramUsers = ['alice', 'a=b,c', 'jürgen']

export const passwords: Credentials = {
  'no sign-in': {},
  'PLAIN admin': user('PLAIN', 'admin'),
  'PLAIN alice': user('PLAIN', 'alice'),
  'PLAIN alice, wrong password': user('PLAIN', 'alice', 'wrong'),
  'PLAIN alice, password in quotes': user('PLAIN', 'alice', "'alice-secret'"),
  'PLAIN Alice': user('PLAIN', 'Alice', 'alice-secret'),
  'PLAIN shop@example.org': user('PLAIN', 'shop@example.org'),
  'PLAIN jürgen': user('PLAIN', 'jürgen'),
  'PLAIN with escapes': user('PLAIN', 'escapes', 'a\tb"A'),
  'SCRAM-SHA-256 alice': user('SCRAM-SHA-256', 'alice'),
  'SCRAM-SHA-256 alice, wrong password': user('SCRAM-SHA-256', 'alice', 'wrong'),
  'SCRAM-SHA-256 unknown': user('SCRAM-SHA-256', 'nobody'),
  'SCRAM-SHA-256 a=b,c': user('SCRAM-SHA-256', 'a=b,c'),
  'SCRAM-SHA-256 jürgen': user('SCRAM-SHA-256', 'jürgen'),
  'SCRAM-SHA-512 alice, who has only SHA-256': user('SCRAM-SHA-512', 'alice'),
}

export const passwordsAndCertificates: Credentials = {
  password: user('PLAIN', 'alice'),
  'password and certificate': { ...user('PLAIN', 'alice'), ...showing('short') },
  'password and foreign certificate': { ...user('PLAIN', 'alice'), ...showing('of another authority') },
  'certificate alone': showing('short'),
}

const curve = (namedCurve: string) => generateKeyPairSync('ec', { namedCurve })
const pairs = {
  rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }),
  weak: generateKeyPairSync('rsa', { modulusLength: 1024 }),
  first: curve('P-256'),
  second: curve('P-256'),
  large: curve('P-384'),
  edwards: generateKeyPairSync('ed25519'),
}

/** The keys of the identity provider. */
export const keySet = {
  keys: Object.entries(pairs).map(([kid, { publicKey }]) => ({ ...publicKey.export({ format: 'jwk' }), kid })),
}

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

function signature(alg: string, content: string, key: KeyObject): Buffer {
  if (alg === 'none') return Buffer.alloc(0)
  if (alg === 'HS256')
    return createHmac('sha256', pairs.rsa.publicKey.export({ format: 'pem', type: 'spki' }))
      .update(content)
      .digest()
  const padding = alg.startsWith('PS') ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 } : {}
  return sign(alg === 'EdDSA' ? null : `sha${alg.slice(2)}`, Buffer.from(content), { key, dsaEncoding: 'ieee-p1363', ...padding })
}

/** Numbers in `exp`, `iat` and `nbf` are seconds from now. */
function jwt(header: { alg: string; kid?: string }, claims: object, key = pairs.first.privateKey): string {
  const all = Object.entries({ sub: 'alice', iss: 'idp', aud: 'kafka', iat: -5, exp: 600, ...claims })
  const isTime = (name: string, value: unknown) => ['exp', 'iat', 'nbf'].includes(name) && typeof value === 'number'
  const timed = all.map(([name, value]) => [name, isTime(name, value) ? Math.floor(Date.now() / 1000) + Number(value) : value])
  const content = `${encoded(header)}.${encoded(Object.fromEntries(timed))}`
  return `${content}.${signature(header.alg, content, key).toString('base64url')}`
}

const bearer = (token: () => string): Credential => ({
  sasl: { mechanism: 'OAUTHBEARER', token: () => Promise.resolve(token()) },
})
const signedWith = (alg: string, kid: keyof typeof pairs) => bearer(() => jwt({ alg, kid }, {}, pairs[kid].privateKey))
const signed = (claims: object) => bearer(() => jwt({ alg: 'ES256', kid: 'first' }, claims))
const unsigned = (claims: object) => bearer(() => jwt({ alg: 'none' }, claims))

export const signatures: Credentials = {
  RS256: signedWith('RS256', 'rsa'),
  RS512: signedWith('RS512', 'rsa'),
  PS256: signedWith('PS256', 'rsa'),
  ES384: signedWith('ES384', 'large'),
  Ed25519: signedWith('EdDSA', 'edwards'),
  'RSA of 1024 bits': signedWith('RS256', 'weak'),
  'HS256 with the public key': signedWith('HS256', 'rsa'),
  'no key id, the first key': bearer(() => jwt({ alg: 'ES256' }, {})),
  'no key id, the second key': bearer(() => jwt({ alg: 'ES256' }, {}, pairs.second.privateKey)),
  'the id of another key': bearer(() => jwt({ alg: 'ES256', kid: 'second' }, {})),
  'an unknown key id': bearer(() => jwt({ alg: 'ES256', kid: 'unknown' }, {})),
  'a foreign key': bearer(() => jwt({ alg: 'ES256', kid: 'first' }, {}, curve('P-256').privateKey)),
  'signature cut off': bearer(() => jwt({ alg: 'ES256', kid: 'first' }, {}).replace(/[^.]*$/, '')),
  'no JWT': bearer(() => 'opaque'),
}

export const signedOrNot: Credentials = {
  signed: signed({}),
  unsigned: unsigned({}),
  'unsigned admin': unsigned({ sub: 'admin' }),
}

const claims: Readonly<Record<string, object>> = {
  'as expected': {},
  admin: { sub: 'admin' },
  'no audience': { aud: undefined },
  'another audience': { aud: 'wiki' },
  'two audiences': { aud: ['wiki', 'kafka'] },
  'no issuer': { iss: undefined },
  'another issuer': { iss: 'other' },
  'no iat': { iat: undefined },
  'iat ahead': { iat: 200 },
  'nbf ahead': { nbf: 200 },
  'no exp': { exp: undefined },
  'exp as text': { exp: 'never' },
  expired: { iat: -900, exp: -200 },
  'no sub': { sub: undefined },
  'empty sub': { sub: '' },
  'sub as a number': { sub: 7 },
  'an email': { email: 'alice@example.org' },
  'one scope': { scope: 'kafka' },
  'a list of scopes': { scope: ['mail', 'kafka'] },
  'scopes in one text': { scope: 'mail kafka' },
}
const withClaims = (make: (claims: object) => Credential): Credentials =>
  Object.fromEntries(Object.entries(claims).map(([name, own]) => [name, make(own)]))

export const signedTokens = withClaims(signed)
export const unsignedTokens = withClaims(unsigned)
