// Kafka's broker properties that this broker cannot honor, mostly because they name Java classes. Each accepts only its default and its
// `supported` values. Any other value is rejected with the message in `unsupported`.
// Each property is defined by its type and its default, with a function that says how it can be changed at runtime: not at all
// (`readOnly`), for the whole cluster (`clusterWide`), for one broker (`perBroker`) or for one listener (`perListener`).
import { readOnly, clusterWide, perBroker, perListener, type BrokerConfigEntry, type BrokerConfigs } from './entry.ts'

export const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

const markUnsupported = (entry: BrokerConfigEntry, unsupported: string): BrokerConfigEntry => ({ ...entry, unsupported })

const qualifyClassNames = (...names: readonly string[]): string[] => names.map(name => `org.apache.kafka.common.security.${name}`)

/** The callback handler that verifies the signature of an OAuth token. The second name is the one that it had in Kafka 3. */
const validatorCallbackHandlers = qualifyClassNames(
  'oauthbearer.OAuthBearerValidatorCallbackHandler',
  'oauthbearer.secured.OAuthBearerValidatorCallbackHandler',
)
/** The class that does the same as a value of `sasl.oauthbearer.jwt.validator.class`. */
const jwtValidators = qualifyClassNames('oauthbearer.BrokerJwtValidator')

/** Kafka's classes that accept only signed OAuth tokens. A broker that is configured with one of them requires signatures too. */
export const signatureValidators: readonly string[] = [...validatorCallbackHandlers, ...jwtValidators]

/** Kafka's classes that request tokens from an identity provider. Only inter-broker authentication with tokens needs them. */
export const tokenRequestingHandlers: readonly string[] = qualifyClassNames(
  'oauthbearer.OAuthBearerLoginCallbackHandler',
  'oauthbearer.secured.OAuthBearerLoginCallbackHandler',
)

/** Restricts a property that names a Java class. `supported` lists Kafka's own classes whose behavior is built into this broker. */
const restrictJavaClass = (entry: BrokerConfigEntry, advice: string, supported: readonly string[]): BrokerConfigEntry => ({
  ...markUnsupported(entry, `a class in Java cannot run here; leave it out, and ${advice}`),
  supported,
})
/** Restricts a property of Java's TLS implementation. `supported` lists common values, which make no difference to clients. */
const restrictJavaTls = (entry: BrokerConfigEntry, supported: readonly string[]): BrokerConfigEntry => ({
  ...markUnsupported(entry, "TLS is that of Node.js, which has none of Java's providers and algorithms; leave it out"),
  supported: ['', ...supported],
})
const interBrokerAdvice = 'brokers sign in to each other with the user in sasl.jaas.config'

const securityPlugIns: BrokerConfigs = {
  'sasl.server.callback.handler.class': restrictJavaClass(
    readOnly('class', null),
    'use sasl.oauthbearer.jwks.endpoint.url for tokens, and sasl.jaas.config or SCRAM for passwords',
    [
      ...validatorCallbackHandlers,
      ...qualifyClassNames(
        'oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler',
        'plain.internals.PlainServerCallbackHandler',
        'scram.internals.ScramServerCallbackHandler',
      ),
    ],
  ),
  'sasl.oauthbearer.jwt.validator.class': restrictJavaClass(
    readOnly('class', 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator'),
    'tokens are checked with the keys at sasl.oauthbearer.jwks.endpoint.url',
    jwtValidators,
  ),
  'sasl.oauthbearer.jwt.retriever.class': restrictJavaClass(
    readOnly('class', 'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever'),
    interBrokerAdvice,
    qualifyClassNames(
      'oauthbearer.ClientCredentialsJwtRetriever',
      'oauthbearer.JwtBearerJwtRetriever',
      'oauthbearer.FileJwtRetriever',
    ),
  ),
  'sasl.login.callback.handler.class': restrictJavaClass(readOnly('class', null), interBrokerAdvice, [
    ...tokenRequestingHandlers,
    ...qualifyClassNames('oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler'),
  ]),
  'sasl.login.class': restrictJavaClass(
    readOnly('class', null),
    interBrokerAdvice,
    qualifyClassNames('authenticator.DefaultLogin', 'oauthbearer.internals.OAuthBearerRefreshingLogin'),
  ),
  'sasl.client.callback.handler.class': restrictJavaClass(
    readOnly('class', null),
    interBrokerAdvice,
    qualifyClassNames('authenticator.SaslClientCallbackHandler', 'oauthbearer.internals.OAuthBearerSaslClientCallbackHandler'),
  ),
  'ssl.engine.factory.class': restrictJavaClass(
    perListener('class', null),
    'name the certificates with ssl.keystore.location and ssl.truststore.location',
    qualifyClassNames('ssl.DefaultSslEngineFactory'),
  ),
  'security.providers': restrictJavaTls(readOnly('string', null), []),
  'ssl.keymanager.algorithm': restrictJavaTls(perBroker('string', 'SunX509'), ['PKIX', 'NewSunX509']),
  'ssl.protocol': restrictJavaTls(perBroker('string', 'TLSv1.3'), ['TLS', 'SSL', 'TLSv1.2', 'TLSv1.1', 'TLSv1']),
  'ssl.provider': restrictJavaTls(perBroker('string', null), ['SunJSSE']),
  'ssl.secure.random.implementation': restrictJavaTls(perBroker('string', null), [
    'SHA1PRNG',
    'DRBG',
    'NativePRNG',
    'NativePRNGBlocking',
    'NativePRNGNonBlocking',
  ]),
  'ssl.trustmanager.algorithm': restrictJavaTls(perBroker('string', 'PKIX'), ['SunX509', 'SunPKIX', 'X509', 'X.509']),
}

/** Other values are rejected instead of ignored, because the broker would then silently do less than its owner expects. */
export const restrictedConfigs: BrokerConfigs = {
  ...securityPlugIns,
  'authorizer.class.name': {
    ...markUnsupported(
      readOnly('string', ''),
      `only Kafka's own authorizer is there: use ${standardAuthorizer}, or leave it out where every client may do everything`,
    ),
    supported: [standardAuthorizer],
  },
  'principal.builder.class': markUnsupported(
    perBroker('class', 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'),
    'a class in Java cannot run here; leave it out, and use ssl.principal.mapping.rules for names in certificates',
  ),
  'create.topic.policy.class.name': markUnsupported(
    readOnly('class', null),
    'a policy in Java cannot run here; leave it out where no policy is needed',
  ),
  'alter.config.policy.class.name': markUnsupported(
    readOnly('class', null),
    'a policy in Java cannot run here; leave it out where no policy is needed',
  ),
  'client.quota.callback.class': markUnsupported(
    readOnly('class', null),
    'a class in Java cannot run here; leave it out, and quotas are those of kafka-configs',
  ),
  'config.providers': markUnsupported(
    clusterWide('list', ''),
    'values are taken as they are written here; write them out in place of ${…}',
  ),
  'remote.log.storage.system.enable': markUnsupported(
    readOnly('boolean', 'false'),
    'there is no tiered storage here, and records in remote storage could not be read; set it to false',
  ),
  'transaction.two.phase.commit.enable': markUnsupported(
    readOnly('boolean', 'false'),
    'transactions of an outside coordinator are not supported; set it to false',
  ),
}
