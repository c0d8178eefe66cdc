Dear evenkeel, please watch k1.
