import { createPrivateKey, randomUUID } from 'node:crypto'
import { SignJWT } from 'jose'
import { z } from 'zod'
import { type AssertionSettings, defaultAssertionSettings } from '../../contract/views/app.ts'
import { decryptPemKey } from '../key-store.ts'
import { readCredentialFile } from './credential-file.ts'
import type { OauthCredentials } from './token-endpoint.ts'

/** A JWT is three base64url parts with dots between them. The last one, the signature, may be empty. */
const isJwt = (text: string): boolean => /^[\w-]+\.[\w-]+\.[\w-]*$/.test(text)

/**
 * Returns the assertion for an OAuth token request: a JWT that authenticates the client (RFC 7523). It comes from `file`, or without a
 * file, from `oauthSecret`. That content is either a JWT, which is used as it is, or a private key, with which a new JWT is signed.
 * Any other content is rejected, so that an unrelated file is never sent.
 */
export async function createAssertion({ file, oauthSecret, assertion }: OauthCredentials): Promise<string> {
  const content = file ? await readCredentialFile(file, 'assertion or key') : (oauthSecret ?? '').trim()
  if (isJwt(content)) return content
  if (!content.includes('PRIVATE KEY-----'))
    throw new Error(`${file ?? 'the secret for the assertion'} contains neither a JWT nor a private key in PEM format`)
  const settings = assertion ?? defaultAssertionSettings
  const { header, payload } = await readTemplate(settings.templateFile)
  try {
    // If the key is in a file, the secret is its passphrase.
    const passphrase = file ? (oauthSecret ?? null) : null
    const key = createPrivateKey(await decryptPemKey(content, passphrase))
    return await new SignJWT(buildClaims(settings, payload))
      .setProtectedHeader({ ...header, alg: settings.algorithm, typ: 'JWT' })
      .sign(key)
  } catch (error) {
    throw new Error(`cannot sign the assertion with ${settings.algorithm}: ${(error as Error).message}`, { cause: error })
  }
}

function buildClaims(settings: AssertionSettings, template: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const { issuer, subject, audience, lifetimeSeconds, notBeforeSeconds, includesId } = settings
  const nowSeconds = Math.floor(Date.now() / 1_000)
  return {
    ...template,
    ...(issuer === null ? {} : { iss: issuer }),
    ...(subject === null ? {} : { sub: subject }),
    ...(audience === null ? {} : { aud: audience }),
    iat: nowSeconds,
    exp: nowSeconds + lifetimeSeconds,
    nbf: nowSeconds - notBeforeSeconds,
    ...(includesId ? { jti: randomUUID() } : {}),
  }
}

const jsonObjectSchema = z.record(z.string(), z.unknown()).default({})
const templateSchema = z.object({ header: jsonObjectSchema, payload: jsonObjectSchema })

/** Reads the optional template file, which has additional header fields and claims for the JWT. */
async function readTemplate(path: string | null): Promise<z.output<typeof templateSchema>> {
  const text = path === null ? '{}' : await readCredentialFile(path, 'template')
  try {
    return templateSchema.parse(JSON.parse(text))
  } catch {
    throw new Error(`the template file ${path} must be a JSON object with “header” and “payload”`)
  }
}
