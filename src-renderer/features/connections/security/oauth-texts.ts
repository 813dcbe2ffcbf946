/** The texts of the OAUTHBEARER fields in the connection form. */
export const oauthTexts = {
  /** The ways to get a token. */
  sources: {
    endpoint: { label: 'Token from an endpoint', hint: 'client credentials' },
    'client-assertion': { label: 'Client assertion', hint: 'a signed JWT instead of a client secret' },
    'jwt-bearer': { label: 'JWT bearer grant', hint: 'exchanges a signed JWT for a token' },
    'refresh-token': { label: 'Refresh token', hint: 'exchanged at an endpoint' },
    password: { label: 'Password grant', hint: 'user and password' },
    'access-token': { label: 'Access token', hint: 'used as it is' },
    az: { label: 'Azure CLI', hint: 'Event Hubs with Microsoft Entra' },
    'managed-identity': { label: 'Azure managed identity', hint: 'of this virtual machine' },
    gcloud: { label: 'Google Cloud CLI', hint: 'Managed Service for Apache Kafka' },
    command: { label: 'Token from a command', hint: 'runs on this computer' },
  },
  /** The labels of the checkbox with which the user allows a cloud CLI to run. */
  allow: {
    az: 'Run “az account get-access-token” on this computer to get tokens',
    gcloud: 'Run “gcloud config config-helper” on this computer to get tokens',
  },
  /** The placeholder of the token URL for a managed identity: Azure's Instance Metadata Service. */
  imdsExample: 'http://169.254.169.254/metadata/identity/oauth2/token?api-version=2018-02-01&resource=…',
  confirmFirst: 'Allow the command, or choose another token source.',
  allowFiles: (files: readonly string[]) => `Read ${files.join(' and ')} on this computer, and send the result as a token`,
  confirmFilesFirst: 'Allow reading the file, or choose another token source.',
  urlencode: 'URL-encode the client ID and secret',
  secretOrFile: 'Enter this or a file.',
  tokenFile: 'Token file',
  keyFile: 'Private key or assertion file',
  key: 'Private key (PEM) or assertion',
  passphrase: 'Key passphrase',
  audience: 'Audience',
  assertion: {
    title: 'Claims of the assertion',
    issuer: 'Issuer (iss)',
    subject: 'Subject (sub)',
    audience: 'Audience (aud)',
    templateFile: 'Template file',
    algorithm: 'Algorithm',
    includesId: 'Include a unique ID (jti)',
  },
} as const
