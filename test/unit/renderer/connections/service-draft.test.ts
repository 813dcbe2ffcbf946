import { describe, expect, it } from 'vitest'
import { newConnection, connectionToTest } from '../../../../src-main/contract/calls/app.ts'
import {
  buildAddInput,
  blankDraft,
  createConnectionDraft,
  validateDraft,
  buildSecrets,
  buildTestInput,
  type ConnectionDraft,
} from '../../../../src-renderer/features/connections/dialog/draft.ts'
import { buildServiceSettings } from '../../../../src-renderer/features/connections/dialog/service-draft.ts'
import {
  listTestSteps,
  summarizeTest,
} from '../../../../src-renderer/features/connections/connection-test/use-connection-test.ts'

const pem = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----'
const secret = (text: string) => ({ text, isForgotten: false })
const plain: ConnectionDraft = { ...blankDraft, bootstrap: 'b:9092', registryUrl: 'http://r:8081' }
const whole: ConnectionDraft = {
  ...plain,
  registryUrl: ' https://r1:8081 ,\nhttps://r2/path',
  registryCaPem: pem,
  registryCertificatePem: pem,
  registryVerify: false,
  registryProxyUrl: 'http://proxy:3128',
  registryProxyUsername: 'me',
  registryProxyPassword: secret('x'),
  registryToken: secret('t0'),
  registryKeyPem: secret(pem),
}

describe('the schema registry form', () => {
  it('contains only the URL and user if nothing else was set', () => {
    expect(buildServiceSettings('registry', plain)).toEqual({ url: 'http://r:8081', username: null })
    expect(buildServiceSettings('registry', { ...plain, registryUrl: ' ' })).toBeNull()
  })

  it('produces input that the main process accepts, with all settings', () => {
    expect(validateDraft(whole, undefined)).toEqual({})
    const { registry, secrets } = newConnection.parse(buildAddInput(whole))
    expect(registry).toEqual({
      url: 'https://r1:8081,https://r2/path',
      username: null,
      caPem: pem,
      certificatePem: pem,
      verify: false,
      proxy: { url: 'http://proxy:3128', username: 'me' },
    })
    expect(secrets).toEqual({ registryToken: 't0', registryKeyPem: pem, registryProxyPassword: 'x' })
    expect(connectionToTest.parse(buildTestInput(whole, null)).registry).toEqual(registry)
    const view = {
      id: 'x',
      kind: 'foreign',
      secretsKept: { password: false, key: false, registryPassword: false, where: 'session' },
    } as const
    const again = createConnectionDraft({
      ...view,
      name: 'x',
      bootstrap: ['b:9092'],
      readOnly: true,
      colour: null,
      security: null,
      registry,
    })
    expect(buildServiceSettings('registry', again)).toEqual(registry)
  })

  it.each<[string, Partial<ConnectionDraft>, keyof ConnectionDraft]>([
    ['one of several addresses that is none', { registryUrl: 'http://r:8081, r2:8081' }, 'registryUrl'],
    ['a user in the address', { registryUrl: 'https://me:x@r' }, 'registryUrl'],
    ['a certificate without its key', { registryCertificatePem: pem }, 'registryKeyPem'],
    ['a proxy without http', { registryProxyUrl: 'proxy:3128' }, 'registryProxyUrl'],
  ])('reports %s on its field', (_case, patch, field) => {
    expect(Object.keys(validateDraft({ ...plain, ...patch }, undefined))).toEqual([field])
  })

  it('treats a certificate field with only white space as empty', () => {
    expect(validateDraft({ ...plain, registryCaPem: '\n', registryCertificatePem: ' ' }, undefined)).toEqual({})
  })

  it('sends no secrets without a URL', () => {
    expect(buildSecrets({ ...whole, registryUrl: '' })).toBeNull()
  })

  it("has its own test step, regardless of the brokers' result", () => {
    const step = (name: 'dns' | 'tcp' | 'registry', state: 'ok' | 'failed') => ({ step: name, state, detail: '', durationMs: 1 })
    const reached = listTestSteps([step('dns', 'ok'), step('tcp', 'ok'), step('registry', 'failed')])
    expect(reached.at(-1)).toMatchObject({ title: 'Schema registry', state: 'failed' })
    expect(summarizeTest(reached)).toContain('its schema registry does not')
    const broken = listTestSteps([step('dns', 'ok'), step('tcp', 'failed'), step('registry', 'ok')])
    expect(broken.at(-1)).toMatchObject({ title: 'Schema registry', state: 'ok' })
    expect(summarizeTest(broken)).toBe('Failed at TCP')
  })
})
