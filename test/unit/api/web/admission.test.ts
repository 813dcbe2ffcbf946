import { describe, expect, it } from 'vitest'
import { isOwnHost } from '../../../../src-main/base/process/listen-on-loopback.ts'
import { admit } from '../../../../src-main/api/web/admission.ts'
import { pageHeaders, safeRelativePath } from '../../../../src-main/api/web/static-files.ts'

const server = { host: '127.0.0.1:18080', token: 'secret-token' }
const upgrade = {
  host: '127.0.0.1:18080',
  origin: 'http://127.0.0.1:18080',
  protocols: 'brokerbench.v1, token.secret-token',
  path: '/bridge',
}

describe('the browser workbench', () => {
  it.each(['127.0.0.1:18080', 'localhost:18080', '[::1]:18080'])('accepts its own page at %s', host => {
    expect(admit({ ...upgrade, host, origin: `http://${host}` }, server)).toBe('admitted')
  })

  it.each([
    ['a name that was bent to point here', { host: 'evil.example:18080' }, 'wrong-host'],
    ['no host', { host: undefined }, 'wrong-host'],
    ['another port of this machine', { host: '127.0.0.1:18081' }, 'wrong-host'],
    ['a page on another IPv6 port', { origin: 'http://[::1]:18081' }, 'wrong-origin'],
    ['a page of another site', { origin: 'https://evil.example' }, 'wrong-origin'],
    ['no origin (a program, not a page)', { origin: undefined }, 'wrong-origin'],
    ['a file', { origin: 'null' }, 'wrong-origin'],
    ['another path', { path: '/bridge?x' }, 'wrong-path'],
    ['another version', { protocols: 'token.secret-token' }, 'wrong-protocol'],
    ['no token', { protocols: 'brokerbench.v1' }, 'wrong-token'],
    ['a token that is a beginning of the right one', { protocols: 'brokerbench.v1, token.secret' }, 'wrong-token'],
    ['an empty token', { protocols: 'brokerbench.v1, token.' }, 'wrong-token'],
  ])('rejects %s', (_who, difference, refusal) => {
    expect(admit({ ...upgrade, ...difference }, server)).toBe(refusal)
  })

  it('rejects a host name that merely ends like its own', () => {
    expect(isOwnHost('xlocalhost:18080', server.host)).toBe(false)
    expect(isOwnHost('localhost', server.host)).toBe(false)
  })
})

describe('static files', () => {
  it.each([
    '/../package.json',
    '/assets/../../x.js',
    '/.env',
    '/a//b.js',
    '/a\\b.js',
    '/%2e%2e/x.js',
    '/a/./b.js',
    'a.js',
    '/a b.js',
  ])('rejects the path %s', path => expect(safeRelativePath(path)).toBeUndefined())
  it('serves file names that a build produces', () => {
    expect(safeRelativePath('/assets/index-B1_x~2.js')).toBe('assets/index-B1_x~2.js')
  })
})

it('the page may only run its own scripts and connect to its own server', () => {
  const policy = pageHeaders('ws://127.0.0.1:1')['Content-Security-Policy'] ?? ''
  expect(policy).toContain("default-src 'none'")
  expect(policy).toMatch(/script-src 'self'(;|$)/)
  expect(policy).toContain("connect-src 'self' ws://127.0.0.1:1")
  expect(policy).toContain("frame-ancestors 'none'")
  expect(policy).not.toMatch(/unsafe-eval|https?:/)
})
