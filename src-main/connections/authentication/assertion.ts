import { createPrivateKey, randomUUID } from 'node:crypto'
import { SignJWT } from 'jose'
import { z } from 'zod'
import { type AssertionSettings, defaultAssertionSettings } from '../../contract/views/app.ts'
import { decryptPemKey } from '../key-store.ts'
import { readCredentialFile } from './credential-file.ts'
import type { OauthCredentials } from './token-endpoint.ts'

const isJwt = (text: string): boolean => /^[\w-]+\.[\w-]+\.[\w-]*$/.test(text)

/**
 * Returns the JWT that authenticates a token request (RFC 7523). The file, or else the secret, is either a finished JWT or the private key
 * that signs one. No other content is ever sent.
 */
export async function createAssertion({ file, oauthSecret, assertion }: OauthCredentials): Promise<string> {
  const content = file ? await readCredentialFile(file, 'assertion or key') : (oauthSecret ?? '').trim()
  if (isJwt(content)) return content
  if (!content.includes('PRIVATE KEY-----'))
    throw new Error(`${file ?? 'the secret for the assertion'} contains neither a JWT nor a private key in PEM format`)
  const settings = assertion ?? defaultAssertionSettings
  const { header, payload } = await readTemplate(settings.templateFile)
  try {
    const key = createPrivateKey(await decryptPemKey(content, file ? (oauthSecret ?? null) : null))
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

const fields = z.record(z.string(), z.unknown()).default({})
const template = z.object({ header: fields, payload: fields })

async function readTemplate(path: string | null): Promise<z.output<typeof template>> {
  const text = path === null ? '{}' : await readCredentialFile(path, 'template')
  try {
    return template.parse(JSON.parse(text))
  } catch {
    throw new Error(`the template file ${path} must be a JSON object with “header” and “payload”`)
  }
}
