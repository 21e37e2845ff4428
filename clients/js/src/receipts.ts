import { NexusdError } from './errors.js';
import { Fields } from './fields.js';
import { type NodeReceipt, type PublishReceipt, toReceipt } from './publish.js';
import { sidecar } from './rpc.js';

const NO_NODES: readonly NodeReceipt[] = Object.freeze([]);

/** Decodes a `PublishBatchResponse`. */
export function receiptsOf(bytes: Buffer): (PublishReceipt | NexusdError)[] {
  const outcomes: (PublishReceipt | NexusdError)[] = [];
  // Ids are ASCII, and one conversion for all is much faster than one for each.
  const text = bytes.toString('latin1');
  const responses = new Fields(bytes);
  const field = new Fields(bytes);
  while (responses.next()) {
    if (responses.number !== 1) {
      continue;
    }
    const receipt = { messageId: '', receivers: 0, waiting: 0, dropped: 0, copies: 0, nodes: NO_NODES };
    let isAccepted = false;
    let isUnusual = false;
    for (field.enter(responses); field.next(); ) {
      if (field.number === 1) {
        isAccepted = field.integer !== 0;
      } else if (field.number === 2) {
        receipt.messageId = text.slice(field.start, field.end);
      } else if (field.number === 3) {
        receipt.receivers = field.integer;
      } else if (field.number === 5) {
        receipt.dropped = field.integer;
      } else if (field.number === 8) {
        receipt.waiting = field.integer;
      } else if (field.number === 10) {
        receipt.copies = field.integer;
      } else if (field.number === 13) {
        Object.assign(receipt, { disks: field.integer });
      } else if (field.number === 11 || field.number === 12) {
        isUnusual = true;
      }
    }
    outcomes.push(isAccepted && !isUnusual ? receipt : outcomeOf(bytes.subarray(responses.start, responses.end)));
  }
  return outcomes;
}

function outcomeOf(bytes: Buffer): PublishReceipt | NexusdError {
  const response = sidecar.PublishResponse.decode(bytes);
  if (response.unconfirmed) {
    return new NexusdError('UNANSWERED', response.errorMessage);
  }
  return response.success ? toReceipt(response) : NexusdError.ofRefusal(response.errorCode, response.errorMessage);
}
