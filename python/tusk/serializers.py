"""What programs hand to SparkContext to choose how records travel. Here they always travel pickled."""


class Serializer:
    pass


CPickleSerializer = PickleSerializer = CloudPickleSerializer = MarshalSerializer = Serializer
