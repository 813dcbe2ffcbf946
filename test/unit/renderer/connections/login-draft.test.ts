import { expect, it } from 'vitest'
import { newConnection } from '../../../../src-main/contract/calls/app.ts'
import {
  blankDraft,
  buildAddInput,
  createConnectionDraft,
  validateDraft,
} from '../../../../src-renderer/features/connections/dialog/draft.ts'

function openSaved(security: object, registry: object | null = null) {
  const input = newConnection.parse({ name: 'a', bootstrap: ['b:1'], security: { protocol: 'sasl-tls', ...security }, registry })
  const secretsKept = { password: false, key: false, registryPassword: false, where: 'session' } as const
  return createConnectionDraft({ ...input, id: 'a', kind: 'foreign', secretsKept })
}

it('a token file needs consent, which holds for that file only', () => {
  const oauth = { mechanism: 'OAUTHBEARER', tokenUrl: 'file:///run/token' } as const
  const fresh = { ...blankDraft, bootstrap: 'b:1', protocol: 'sasl-tls', ...oauth } as const
  const saved = openSaved({ mechanism: 'OAUTHBEARER', oauth })
  const drafts = [
    fresh,
    saved,
    { ...saved, tokenUrl: 'file:///other' },
    { ...saved, tokenFrom: 'access-token', oauthFile: '/other' } as const,
  ]
  expect(drafts.map(it => Object.keys(validateDraft(it, undefined)))).toEqual([
    ['allowedFiles'],
    [],
    ['allowedFiles'],
    ['allowedFiles'],
  ])
})

it('a saved connection without AWS settings keeps its profile', () => {
  expect(buildAddInput(openSaved({ mechanism: 'AWS_MSK_IAM' })).security?.aws).toMatchObject({ credentials: 'profile' })
})

it.each([
  { mechanism: 'AWS_MSK_IAM', aws: { credentials: 'default', profile: 'dev' } },
  { mechanism: 'OAUTHBEARER', oauth: { tokenUrl: 'https://idp', urlencodesHeader: true } },
  { mechanism: 'GSSAPI', kerberos: { keytab: '/k', ticketCache: '/c', prefersTicketCache: true, resolvesAliases: true } },
])('the form preserves %j', security => {
  const registry = { url: 'https://r', oauth: { tokenUrl: 'https://idp', clientId: 'shop', scope: 'schemas' } }
  expect(buildAddInput(openSaved(security, registry))).toMatchObject({ security, registry })
})
