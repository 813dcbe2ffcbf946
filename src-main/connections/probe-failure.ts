// Explains why a step of a connection test has failed, and decides which step to blame. That can be an earlier step than the one that
// failed, because every request also has to pass the tunnel, TLS and SASL. For example, if ApiVersions fails because the port expects
// TLS, the failure is reported for the step `tls`.
import { KafkaClientError } from '../../broker-core/client/client-error.ts'
import { isOtherCluster } from '../../broker-core/client/connections/cluster-guard.ts'
import { NetworkError } from '../../broker-core/kafka/env/network.ts'
import { causesOf } from '../base/failures.ts'
import type { ConnectionTestStep } from '../contract/views/app.ts'
import { TunnelError } from './tunnels/tunnel.ts'
import { MappingsNeeded } from './probe-advertised.ts'
import { type ProbeContext, testTunnel } from './probe-network.ts'
import { findProtocolMismatch } from './probe-protocol.ts'

type StepName = ConnectionTestStep['step']
/** `detail` is the sentence for the user. `offer` has settings that would fix the problem, such as address mappings. */
type Explanation = Pick<ConnectionTestStep, 'step' | 'detail' | 'offer' | 'required'>

/** A wrong security protocol cannot be what made one of these steps fail. */
const networkSteps: readonly StepName[] = ['tunnel', 'dns', 'tcp', 'advertised']

export async function explainStepFailure(step: StepName, error: unknown, context: ProbeContext): Promise<Explanation> {
  const detail = error instanceof NetworkError ? error.detail : (error as Error).message
  const offer = error instanceof TunnelError || error instanceof MappingsNeeded ? error.offer : undefined
  if (offer !== undefined) return { step, detail, offer }
  // Some tunnels accept a connection first and only then notice that they are broken, so the tunnel is tested again.
  const tunnelProblem = step === 'tunnel' ? undefined : await findTunnelProblem(context)
  if (tunnelProblem !== undefined) return { step: 'tunnel', detail: tunnelProblem }
  // `isOtherCluster` means that the addresses lead to different clusters, which has nothing to do with security.
  if (networkSteps.includes(step) || isOtherCluster(error)) return { step, detail }
  return (await findSecurityProblem(error, detail, context)) ?? { step, detail }
}

/** Returns undefined if the tunnel works, or if there is none. */
async function findTunnelProblem(context: ProbeContext): Promise<string | undefined> {
  if (context.tunnel === undefined) return undefined
  try {
    await testTunnel(context.tunnel, context)
    return undefined
  } catch (error) {
    return (error as TunnelError).detail
  }
}

/** Returns an explanation if the TLS or SASL settings have caused the error. */
async function findSecurityProblem(error: unknown, detail: string, context: ProbeContext): Promise<Explanation | undefined> {
  const clientError = error instanceof KafkaClientError ? error : undefined
  if (clientError?.code === 'SASL_AUTHENTICATION_FAILED') return { step: 'sasl', detail: clientError.detail }
  // A certificate error is already a clear explanation, so no other protocol is tried.
  const isCertificateError = causesOf(error).some(it => it instanceof NetworkError && it.isAboutCertificate)
  const [endpoint] = context.endpoints
  const mismatch = isCertificateError || endpoint === undefined ? undefined : await findProtocolMismatch(endpoint, context)
  if (mismatch !== undefined) return mismatch
  return clientError?.code === 'TLS_FAILED' ? { step: 'tls', detail } : undefined
}
