/**
 * A number tagged with its meaning at compile time. A plain number can be assigned to any flavor, but two different
 * flavors are incompatible: an `Offset` is not a `FilePosition`.
 */
export type Flavor<Base, Name extends string> = Base & { readonly __flavor?: Name };

/** The offset of a record in a partition. */
export type Offset = Flavor<number, 'Offset'>;
/** A byte position in a file. */
export type FilePosition = Flavor<number, 'FilePosition'>;
export type LeaderEpoch = Flavor<number, 'LeaderEpoch'>;
export type PartitionEpoch = Flavor<number, 'PartitionEpoch'>;
export type BrokerEpoch = Flavor<number, 'BrokerEpoch'>;
export type ProducerEpoch = Flavor<number, 'ProducerEpoch'>;
