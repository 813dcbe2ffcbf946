import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'

/** The two fields of an error in the responses about share groups. */
export const shareErrorFields = ({ error, message }: { readonly error: KafkaErrorName; readonly message?: string }) => ({
  errorCode: errorCode(error),
  errorMessage: error === 'NONE' ? null : (message ?? errorMessage(error)),
})
