// Failures that only macOS or Electron produces. Every socket is made to fail in that way before it connects to anything.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { findLocalNetworkHint } from '../../../broker-core/kafka/env/node/network/local-network.ts'
import { nodeNetwork } from '../../../broker-core/kafka/env/node/network/network.ts'
import { networkError } from '../../../broker-core/kafka/env/node/network/network-error.ts'
import { type OauthCredentials, tokenFromEndpoint } from '../../../src-main/connections/authentication/token-endpoint.ts'
import { describeRequestError } from '../../../src-main/connections/http/http-error.ts'
import { type ProbeContext, probeTcp } from '../../../src-main/connections/probe-network.ts'
import { openTunnel } from '../../../src-main/connections/tunnels/open-tunnel.ts'
import { openSshTunnel } from '../../../src-main/connections/tunnels/openssh-tunnel.ts'
import type { TunnelSecrets } from '../../../src-main/connections/tunnels/tunnel.ts'
import { newAuthority, newServerCertificate } from '../../../src-main/local-cluster/security/certificate-authority.ts'
import { describePollFailure } from '../../../src-main/sampling/polling/poll-failure.ts'

const endpoint = { host: '127.0.0.1', port: 9092 }

function failSockets(error: Error): void {
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(net.Socket.prototype, 'connect').mockImplementation(function (this: net.Socket) {
    Object.assign(this, { connecting: true })
    setImmediate(() => this.destroy(error))
    return this
  })
}

function requestToken(): Promise<unknown> {
  const credentials = { method: 'client-secret', clientId: 'app', clientSecret: 'secret', caPem: null }
  return tokenFromEndpoint(credentials as unknown as OauthCredentials, new URL('http://127.0.0.1:8443/token'))
}

describe("macOS's local network permission", () => {
  const hint = 'macOS may be blocking access to the local network'
  const blocked = Object.assign(new Error('connect EHOSTUNREACH 192.168.1.7:9092 - Local (192.168.1.2:50000)'), {
    code: 'EHOSTUNREACH',
    address: '192.168.1.7',
  })

  function fakeComputer(platform: NodeJS.Platform): void {
    onTestFinished(() => void vi.restoreAllMocks())
    const toInfo = (cidr: string, internal = false) => ({ address: cidr.split('/')[0], cidr, internal }) as never
    vi.spyOn(os, 'platform').mockReturnValue(platform)
    vi.spyOn(os, 'networkInterfaces').mockReturnValue({
      lo0: [toInfo('127.0.0.1/8', true)],
      en0: [toInfo('192.168.1.2/24'), toInfo('fd00:1::2/64')],
      utun3: [toInfo('10.8.0.2/16')],
    })
  }

  it('applies only to the subnets of Wi-Fi and Ethernet, and to .local names', () => {
    fakeComputer('darwin')
    const local = ['192.168.1.7', 'fd00:1::7', 'nas.local']
    const others = ['192.168.2.7', '10.8.0.7', '127.0.0.1', '203.0.113.7', 'fd00:2::7', 'kafka.test', '']
    expect([...local, ...others].filter(host => findLocalNetworkHint(host) !== undefined)).toEqual(local)
  })

  it('is not mentioned for another error, or on another system', () => {
    fakeComputer('darwin')
    expect(networkError(Object.assign(new Error('x'), { ...blocked, code: 'ECONNREFUSED' })).detail).toBe('x')
    fakeComputer('linux')
    expect(networkError(blocked).detail).toBe(blocked.message)
  })

  it('is mentioned for a broker, in the connection test and after a poll', async () => {
    fakeComputer('darwin')
    failSockets(blocked)
    await expect(probeTcp(endpoint, { env: { network: nodeNetwork } } as ProbeContext)).rejects.toThrow(hint)
    const pollError = new KafkaClientError('NETWORK_EXCEPTION', {}, null, networkError(blocked))
    expect(describePollFailure(pollError).message).toContain(`cannot be reached from this network. ${hint}`)
  })

  it('is mentioned for a registry and a token endpoint', async () => {
    fakeComputer('darwin')
    failSockets(blocked)
    expect(describeRequestError(new AggregateError([blocked]), 'http://registry')).toContain(hint)
    await expect(requestToken()).rejects.toThrow(hint)
  })

  // This file has no host keys, and is used instead of the user's own.
  const knownHostsFile = import.meta.filename
  const server = { ...endpoint, username: 'ann', signIn: 'password', keyFile: null, fingerprint: null } as const
  it.each([
    { kind: 'socks', ...endpoint, username: null },
    { kind: 'ssh', server, jump: null, knownHostsFile },
  ] as const)('is mentioned for a tunnel of kind $kind', async tunnel => {
    fakeComputer('darwin')
    failSockets(blocked)
    const opened = openTunnel({ tunnel, mappings: [] }, { sshPassword: 'secret', socksPassword: null } as TunnelSecrets)
    onTestFinished(() => opened.close())
    await expect(opened.tunnel?.open(endpoint)).rejects.toThrow(hint)
  })

  it.skipIf(process.platform === 'win32')("is mentioned for the user's own ssh", async () => {
    const folder = mkdtempSync(join(os.tmpdir(), 'brokerbench-ssh-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const script = '#!/bin/sh\necho "ssh: connect to host 192.168.1.7 port 22: No route to host" >&2\nexit 255\n'
    writeFileSync(join(folder, 'ssh'), script, { mode: 0o755 })
    fakeComputer('darwin')
    const tunnel = openSshTunnel({ kind: 'openssh', destination: 'localhost' }, { PATH: folder })
    onTestFinished(() => tunnel.close())
    await expect(tunnel.open(endpoint)).rejects.toThrow(hint)
  })
})

describe('the key usage digitalSignature, which BoringSSL requires', () => {
  const explanation = 'the server certificate lacks the key usage digitalSignature'
  const rejection = Object.assign(new Error('error:1000012e:SSL routines:OPENSSL_internal:KEY_USAGE_BIT_INCORRECT'), {
    code: 'ERR_SSL_KEY_USAGE_BIT_INCORRECT',
  })

  it('is named if a broker, a registry or a token endpoint lacks it', async () => {
    failSockets(rejection)
    await expect(nodeNetwork.connect(endpoint, { timeoutMs: 60_000, tls: { rejectUnauthorized: false } })).rejects.toMatchObject({
      detail: expect.stringContaining(`127.0.0.1:9092: ${explanation}`),
      isAboutCertificate: true,
    })
    expect(describeRequestError(rejection, 'https://registry')).toContain(explanation)
    await expect(requestToken()).rejects.toThrow(`127.0.0.1:8443: ${explanation}`)
  })

  it("is in the local brokers' certificates", async () => {
    const { certificatePem } = await newServerCertificate(await newAuthority(Date.now()), ['localhost'], Date.now())
    const { KeyUsageFlags, KeyUsagesExtension, X509Certificate } = await import('@peculiar/x509')
    expect(new X509Certificate(certificatePem).getExtension(KeyUsagesExtension)?.usages).toBe(KeyUsageFlags.digitalSignature)
  })
})
