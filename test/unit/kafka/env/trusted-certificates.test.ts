import { readFileSync } from 'node:fs'
import { rootCertificates } from 'node:tls'
import { describe, expect, it } from 'vitest'
import {
  readTrustedCertificates,
  type TrustSource,
} from '../../../../broker-core/kafka/env/node/security/trusted-certificates.ts'

const pem = (name: string) => readFileSync(new URL(`../../../fixtures/tls/${name}-certificate.pem`, import.meta.url), 'latin1')
const bodyOf = (text: string) => text.replace(/-----[^-]+-----|\s/g, '')
const names = ['root', 'middle', 'server', 'client', 'below'] as const

/** Which of the test certificates are trusted on such a machine, beside those that the runtime brings. */
async function trustedOn(
  machine: Partial<Omit<TrustSource, 'readText'>> & { readonly files?: Readonly<Record<string, string>> },
) {
  const { files = {}, ...rest } = machine
  const found = await readTrustedCertificates({
    platform: 'linux',
    environment: {},
    readText: path => Promise.resolve(files[path]),
    filesIn: folder => Promise.resolve(Object.keys(files).filter(path => path.startsWith(`${folder}/`))),
    output: () => Promise.reject(new Error('there is no such program')),
    fromRuntime: () => Promise.resolve(undefined),
    ...rest,
  })
  const bodies = found.map(bodyOf)
  for (const known of rootCertificates) expect(bodies).toContain(bodyOf(known))
  expect(new Set(bodies).size).toBe(bodies.length)
  return names.filter(name => bodies.includes(bodyOf(pem(name))))
}

describe('the authorities of this system', () => {
  it('Linux: the first bundle in the usual places, and single files', async () => {
    const files = {
      '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem': pem('root') + pem('middle'),
      '/etc/ssl/cert.pem': pem('client'),
      '/etc/ssl/certs/company.crt': pem('server').replaceAll('\n', '\r\n'),
      '/etc/ssl/certs/README': pem('below'),
    }
    expect(await trustedOn({ files })).toEqual(['root', 'middle', 'server'])
  })

  it("Linux: the variables of OpenSSL replace them, and Node's own are added", async () => {
    const files = {
      '/etc/ssl/certs/ca-certificates.crt': pem('root'),
      '/my/bundle.pem': pem('middle'),
      '/one/a.pem': pem('server'),
      '/two/1a2b3c4d.0': pem('client'),
      '/extra.pem': pem('below'),
    }
    const environment = { SSL_CERT_FILE: '/my/bundle.pem', SSL_CERT_DIR: '/one:/two', NODE_EXTRA_CA_CERTS: '/extra.pem' }
    expect(await trustedOn({ files, environment })).toEqual(['middle', 'server', 'client', 'below'])
  })

  it('macOS and Windows: the certificates that the runtime reads from the store', async () => {
    for (const platform of ['darwin', 'win32'])
      expect(await trustedOn({ platform, fromRuntime: () => Promise.resolve([pem('root')]) })).toEqual(['root'])
  })

  it('macOS and Windows with an older runtime: what the system’s own programs print', async () => {
    const asked: string[] = []
    const output = (program: string, parameters: readonly string[]) => {
      asked.push(program)
      if (program === 'powershell.exe') return Promise.resolve(`${bodyOf(pem('root'))}\r\n${bodyOf(pem('client'))}\r\n`)
      return Promise.resolve(parameters.length === 3 ? pem('middle') : `${pem('root')}${pem('server')}`)
    }
    expect(await trustedOn({ platform: 'win32', output })).toEqual(['root', 'client'])
    expect(await trustedOn({ platform: 'darwin', output })).toEqual(['root', 'middle', 'server'])
    expect(asked).toEqual(['powershell.exe', '/usr/bin/security', '/usr/bin/security'])
  })

  it('without any, those of the runtime are used', async () => {
    for (const platform of ['linux', 'darwin', 'win32']) expect(await trustedOn({ platform })).toEqual([])
  })
})
